import KubernetesAPI

/// The columns of server-side tables, with the descriptions from kube-apiserver v1.36.2 (Kubernetes' API documentation,
/// Apache License 2.0).
enum TableColumns {
    struct Column: Sendable {
        let name: String
        var type = "string"
        var format = ""
        var priority: Int64 = 0
        /// The expression that computes this column's cells, as described in `TableCells`. Empty if special code builds
        /// the whole row, as for pods.
        var recipe = ""
        let description: String
    }

    static let name = Column(
        name: "Name", format: "name", recipe: ".metadata.name",
        description:
            "Name must be unique within a namespace. Is required when creating resources, although "
            + "some resources may allow a client to request the generation of an appropriate name "
            + "automatically. Name is primarily intended for creation idempotence and configuration "
            + "definition. Cannot be updated. More info: "
            + "https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names")
    static let age = Column(
        name: "Age", recipe: "since .metadata.creationTimestamp",
        description:
            "CreationTimestamp is a timestamp representing the server time when this object was "
            + "created. It is not guaranteed to be set in happens-before order across separate "
            + "operations. Clients may not set this value. It is represented in RFC3339 form and is in "
            + "UTC.\n\nPopulated by the system. Read-only. Null for lists. More info: "
            + "https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata")

    /// The columns of kinds that have none of their own.
    static let plain: [Column] = [
        Self.name,
        Column(
            name: "Created At", type: "date", recipe: ".metadata.creationTimestamp", description: Self.age.description),
    ]

    /// By kind.
    static let builtIn: [String: [Column]] = Self.read(Self.core + "\n" + Self.others)

    /// The columns of a custom kind, from the printer columns of its version.
    static func custom(_ columns: [JSONTree]) -> [Column] {
        let own = columns.map { column in
            Column(
                name: column["name"]?.string ?? "", type: column["type"]?.string ?? "string",
                format: column["format"]?.string ?? "", priority: column["priority"]?.integer ?? 0,
                recipe: column["jsonPath"]?.string ?? "",
                description: column["description"]?.string
                    ?? "Custom resource definition column (in JSONPath format): \(column["jsonPath"]?.string ?? "")")
        }
        let age = Column(
            name: "Age", type: "date", recipe: ".metadata.creationTimestamp", description: Self.age.description)
        return [Self.name] + (own.isEmpty ? [age] : own)
    }

    // MARK: Reading

    /// Parses the column tables. Each kind is at the start of a line. Its columns follow, indented by four spaces, as
    /// `Name :type /format + = recipe | description`. `+` marks columns of wide tables. Continuation lines are indented
    /// by eight spaces. Name and age columns are added automatically.
    private static func read(_ text: String) -> [String: [Column]] {
        var lines: [String] = []
        for line in text.split(separator: "\n") {
            if line.hasPrefix("        ") {
                lines[lines.count - 1] += line.dropFirst(7)
            } else {
                lines.append(String(line))
            }
        }
        var (tables, kind): ([String: [Column]], String) = ([:], "")
        for line in lines {
            if line.hasPrefix(" ") {
                let column = Self.column(line.dropFirst(4))
                // An explicit `Name` column replaces the default name column. Events have no default one.
                if column.name == "Name", kind != "Event" { tables[kind] = [] }
                tables[kind, default: []].append(column)
            } else {
                kind = line
                tables[kind] = kind == "Event" ? [] : [Self.name]
            }
        }
        return tables
    }

    private static func column(_ line: Substring) -> Column {
        if line == "Age" { return Self.age }
        let parts = line.split(separator: " | ", maxSplits: 1).map(String.init)
        let halves = parts[0].split(separator: " = ", maxSplits: 1).map(String.init)
        var column = Column(
            name: "", recipe: halves.count > 1 ? halves[1] : "",
            description: (parts.count > 1 ? parts[1] : "").replacing("\\n", with: "\n"))
        var words: [Substring] = []
        for word in halves[0].split(separator: " ") {
            switch word.first {
            case ":": column.type = String(word.dropFirst())
            case "/": column.format = String(word.dropFirst())
            case "+": column.priority = 1
            default: words.append(word)
            }
        }
        let name = words.joined(separator: " ")
        if name == "Name", column.description.isEmpty {
            return Column(
                name: name, format: "name", recipe: column.recipe, description: Self.name.description)
        }
        return Column(
            name: name, type: column.type, format: column.format, priority: column.priority,
            recipe: column.recipe, description: column.description)
    }
}
