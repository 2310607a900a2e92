import CExpat

/// One element of an XML answer. Attributes, comments, and text between child elements are ignored.
struct XMLElement: Equatable {
    let name: String
    private(set) var children: [XMLElement] = []
    private(set) var text = ""

    init(name: String) { self.name = name }

    /// The first child with this name.
    subscript(name: String) -> XMLElement? { self.children.first { $0.name == name } }

    /// The element at a path of child names.
    subscript(path: [String]) -> XMLElement? { path.reduce(Optional(self)) { $0?[$1] } }

    /// The text of the first child with this name; nil if there is none or it is empty.
    func text(_ name: String) -> String? { self[name].flatMap { $0.text.isEmpty ? nil : $0.text } }

    /// The children of the list with this name: `item` elements in EC2's answers, `member` elements in those of other
    /// query APIs.
    func list(_ name: String) -> [XMLElement] { self[name]?.children ?? [] }

    /// The first element with this name in document order, including this one.
    func first(_ name: String) -> XMLElement? {
        if self.name == name { return self }
        for child in self.children {
            if let found = child.first(name) { return found }
        }
        return nil
    }
}

extension XMLElement {
    static let maximumDepth = 64

    /// Nil if `bytes` is not well-formed, has a document type, or is nested deeper than `maximumDepth`.
    ///
    /// - Complexity: O(*n*) bytes.
    init?(parsing bytes: [UInt8]) {
        guard let count = Int32(exactly: bytes.count), let parser = XML_ParserCreate(nil) else { return nil }
        defer { XML_ParserFree(parser) }
        let tree = Tree(parser: parser)
        XML_SetUserData(parser, Unmanaged.passUnretained(tree).toOpaque())
        XML_SetStartElementHandler(parser) { tree, name, _ in
            Tree.at(tree)?.start(name.map(String.init(cString:)) ?? "")
        }
        XML_SetEndElementHandler(parser) { tree, _ in Tree.at(tree)?.end() }
        XML_SetCharacterDataHandler(parser) { tree, text, count in
            Tree.at(tree)?.add(UnsafeRawBufferPointer(start: text, count: Int(count)))
        }
        // A document type could declare entities. AWS sends none.
        XML_SetStartDoctypeDeclHandler(parser) { tree, _, _, _, _ in Tree.at(tree)?.refuse() }
        let status: XML_Status = bytes.withUnsafeBytes {
            XML_Parse(parser, $0.baseAddress?.assumingMemoryBound(to: CChar.self), count, 1)
        }
        guard status == XML_STATUS_OK, let root = tree.open.first?.children.first else { return nil }
        self = root
    }

    /// Collects the events of expat.
    private final class Tree {
        private let parser: XML_Parser
        /// The elements that have not ended, after one that stands for the document.
        private(set) var open: [XMLElement] = [XMLElement(name: "")]

        init(parser: XML_Parser) { self.parser = parser }

        static func at(_ address: UnsafeMutableRawPointer?) -> Tree? {
            address.map { Unmanaged<Tree>.fromOpaque($0).takeUnretainedValue() }
        }

        func refuse() { XML_StopParser(self.parser, 0) }

        func start(_ name: String) {
            if self.open.count > XMLElement.maximumDepth { self.refuse() }
            self.open.append(XMLElement(name: name))
        }

        func add(_ text: UnsafeRawBufferPointer) {
            self.open[self.open.count - 1].text += String(decoding: text, as: UTF8.self)
        }

        func end() {
            var element: XMLElement = self.open.removeLast()
            if !element.children.isEmpty { element.text = "" }
            self.open[self.open.count - 1].children.append(element)
        }
    }
}
