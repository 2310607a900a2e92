import CYaml

/// One event of the YAML parser.
struct YAMLEvent {
    enum Kind {
        case documentStart
        case documentEnd
        case streamEnd
        case alias(String)
        case scalar(String, isPlain: Bool, tag: String?, anchor: String?)
        case sequenceStart(anchor: String?)
        case sequenceEnd
        case mappingStart(anchor: String?)
        case mappingEnd
    }

    let kind: Kind
    /// The line in the text, from 1.
    let line: Int
}

/// Why a text is not valid YAML, or cannot be converted to JSON.
struct YAMLError: Error, Hashable {
    /// The line in the text, from 1.
    let line: Int
    let found: String
    let expected: String

    /// What is expected of text that cannot be parsed. It lists the usual causes, because libyaml cannot tell them apart.
    static let hint: String =
        "YAML or JSON that is not cut off and has no prompts, markup, template code, tabs or no-break spaces; "
        + "kubectl get -o yaml writes it"
}

/// A wrapper for libyaml's parser. Its state is on the heap, so deep nesting cannot overflow the call stack.
///
/// Create the parser with bytes that outlive it. Call `next` until `streamEnd` or an error, then discard the parser.
struct YAMLEvents: ~Copyable {
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let bytes: UnsafeRawBufferPointer

    init(_ bytes: UnsafeRawBufferPointer) throws(YAMLError) {
        let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        guard yaml_parser_initialize(parser) == 1 else {
            parser.deallocate()
            throw YAMLError(line: 1, found: "no memory left", expected: "enough to read YAML")
        }
        self.parser = parser
        self.bytes = bytes
        yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        yaml_parser_set_input_string(parser, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
    }

    deinit {
        yaml_parser_delete(self.parser)
        self.parser.deallocate()
    }

    mutating func next() throws(YAMLError) -> YAMLEvent {
        while true {
            var event = yaml_event_t()
            guard yaml_parser_parse(self.parser, &event) == 1 else { throw self.problem() }
            defer { yaml_event_delete(&event) }
            guard let kind = Self.kind(of: event) else { continue }
            return YAMLEvent(kind: kind, line: Int(event.start_mark.line) + 1)
        }
    }

    private static func kind(of event: yaml_event_t) -> YAMLEvent.Kind? {
        switch event.type {
        case YAML_DOCUMENT_START_EVENT: return .documentStart
        case YAML_DOCUMENT_END_EVENT: return .documentEnd
        case YAML_STREAM_END_EVENT, YAML_NO_EVENT: return .streamEnd
        case YAML_ALIAS_EVENT: return .alias(self.text(event.data.alias.anchor) ?? "")
        case YAML_SCALAR_EVENT:
            let scalar = event.data.scalar
            let bytes = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
            return .scalar(
                String(decoding: bytes, as: UTF8.self), isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE,
                tag: self.text(scalar.tag), anchor: self.text(scalar.anchor))
        case YAML_SEQUENCE_START_EVENT: return .sequenceStart(anchor: self.text(event.data.sequence_start.anchor))
        case YAML_SEQUENCE_END_EVENT: return .sequenceEnd
        case YAML_MAPPING_START_EVENT: return .mappingStart(anchor: self.text(event.data.mapping_start.anchor))
        case YAML_MAPPING_END_EVENT: return .mappingEnd
        default: return nil
        }
    }

    private static func text(_ pointer: UnsafeMutablePointer<yaml_char_t>?) -> String? {
        pointer.map { String(cString: $0) }
    }

    private func problem() -> YAMLError {
        let parser = self.parser.pointee
        let problem = parser.problem.map { String(cString: $0) } ?? "no memory left"
        if parser.error == YAML_READER_ERROR {
            let code = parser.problem_value >= 0 ? " (0x\(String(parser.problem_value, radix: 16)))" : ""
            let line: Int = self.bytes.prefix(parser.problem_offset).count { $0 == 0x0a } + 1
            return YAMLError(line: line, found: problem + code, expected: "UTF-8 text: save the file as UTF-8")
        }
        // libyaml notices that a key has no colon only on a later line.
        let mark: yaml_mark_t = problem == "could not find expected ':'" ? parser.context_mark : parser.problem_mark
        let line = Int(mark.line) + 1
        let context = parser.context.map { "\(String(cString: $0)): " } ?? ""
        return YAMLError(line: line, found: context + problem, expected: YAMLError.hint)
    }
}
