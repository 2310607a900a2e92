import KubernetesAPI

/// The columns of server-side tables. Only those of custom kinds have descriptions.
enum TableColumns {
    struct Column: Sendable {
        var name: String
        var type = "string"
        var format = ""
        var priority: Int64 = 0
        /// The expression that computes this column's cells, as described in `TableCells`. Empty if special code builds
        /// the whole row, as for pods.
        var recipe = ""
        var description = ""
    }

    static let name = Column(name: "Name", format: "name", recipe: ".metadata.name")
    static let age = Column(name: "Age", recipe: "since .metadata.creationTimestamp")

    /// The columns of kinds that have none of their own.
    static let plain: [Column] = [
        Self.name,
        Column(
            name: "Created At", type: "date", recipe: ".metadata.creationTimestamp"),
    ]

    /// By kind.
    static let builtIn: [String: [Column]] = Self.read(Self.definitions)

    /// The columns of a custom kind, from the printer columns of its version.
    static func custom(_ columns: [JSONTree]) -> [Column] {
        let own = columns.map { column in
            Column(
                name: column["name"]?.string ?? "", type: column["type"]?.string ?? "string",
                format: column["format"]?.string ?? "", priority: column["priority"]?.integer ?? 0,
                recipe: column["jsonPath"]?.string ?? "",
                description: column["description"]?.string ?? "")
        }
        let age = Column(
            name: "Age", type: "date", recipe: ".metadata.creationTimestamp")
        return [Self.name] + (own.isEmpty ? [age] : own)
    }

    // MARK: Reading

    /// Parses the column tables. Each kind is at the start of a line. Its columns follow, indented by four spaces, as
    /// `Name :type /format + = recipe`. `+` marks columns of wide tables.
    /// Name and age columns are added automatically.
    private static func read(_ text: String) -> [String: [Column]] {
        var (tables, kind): ([String: [Column]], String) = ([:], "")
        for line in text.split(separator: "\n") {
            if line.hasPrefix(" ") {
                let column = Self.column(line.dropFirst(4))
                // An explicit `Name` column replaces the default name column. Events have no default one.
                if column.name == "Name", kind != "Event" { tables[kind] = [] }
                tables[kind, default: []].append(column)
            } else {
                kind = String(line)
                tables[kind] = kind == "Event" ? [] : [Self.name]
            }
        }
        return tables
    }

    private static func column(_ line: Substring) -> Column {
        if line == "Age" { return Self.age }
        let halves = line.split(separator: " = ", maxSplits: 1).map(String.init)
        var column = Column(name: "", recipe: halves.count > 1 ? halves[1] : "")
        var words: [Substring] = []
        for word in halves[0].split(separator: " ") {
            switch word.first {
            case ":": column.type = String(word.dropFirst())
            case "/": column.format = String(word.dropFirst())
            case "+": column.priority = 1
            default: words.append(word)
            }
        }
        column.name = words.joined(separator: " ")
        return column
    }
}
