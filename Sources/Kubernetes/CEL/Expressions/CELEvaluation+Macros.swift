/// Macros, which evaluate a part of the expression for each element.
extension CELEvaluation {
    /// The values of a macro's variables in each iteration. One variable gets the list element or the map key. Two
    /// variables get the index and the element, or the key and the value.
    private static func rounds(of holder: CELValue, _ nameCount: Int) throws(CELFault) -> [[CELValue]] {
        switch holder {
        case .list(let list) where nameCount == 1: list.map { [$0] }
        case .list(let list): list.enumerated().map { [.integer(Int64($0.offset)), $0.element] }
        case .map(let map): map.entries.map { nameCount == 1 ? [$0.key] : [$0.key, $0.value] }
        default: throw .noSuchOverload
        }
    }

    mutating func each(
        _ macro: CELNode.Macro, in holder: CELValue, _ names: [String], _ body: CELNode, _ then: CELNode?
    ) throws(CELFault) -> CELValue {
        switch macro {
        case .optMap, .optFlatMap:
            guard case .optional(let content) = holder else { throw .noSuchOverload }
            guard let content else { return holder }
            let value = try self.value(of: body, with: names, [content])
            return macro == .optMap ? .optional(value) : value
        case .all, .exists:
            let rounds = try Self.rounds(of: holder, names.count)
            return .boolean(try self.decision(over: rounds, names, body, deciding: macro == .exists))
        case .filter, .existsOne, .existsOneToo:
            var kept: [CELValue] = []
            for round in try Self.rounds(of: holder, names.count)
            where try self.holds(body, names, round) { kept.append(round[0]) }
            return macro == .filter ? .list(kept) : .boolean(kept.count == 1)
        case .map, .transformList, .transformMap, .transformMapEntry:
            var results: [CELMap.Entry] = []
            for round in try Self.rounds(of: holder, names.count) {
                if then != nil, !(try self.holds(body, names, round)) { continue }
                if then == nil { try self.charge() }
                results.append(.init(round[0], try self.value(of: then ?? body, with: names, round)))
            }
            guard macro == .transformMap || macro == .transformMapEntry else { return .list(results.map(\.value)) }
            return .map(macro == .transformMap ? CELMap(results) : try Self.merged(results.map(\.value)))
        }
    }

    /// Evaluates `all` or `exists`. One element can decide the result even if others end with an error.
    private mutating func decision(
        over rounds: [[CELValue]], _ names: [String], _ body: CELNode, deciding: Bool
    ) throws(CELFault) -> Bool {
        var fault: CELFault?
        for round in rounds {
            do throws(CELFault) {
                if try self.holds(body, names, round) == deciding { return deciding }
            } catch {
                fault = try Self.worse(fault, error)
            }
        }
        if let fault { throw fault }
        return !deciding
    }

    private mutating func holds(
        _ condition: CELNode, _ names: [String], _ round: [CELValue]
    ) throws(CELFault) -> Bool {
        try self.charge()
        guard let flag = try self.value(of: condition, with: names, round).boolean else { throw .noSuchOverload }
        return flag
    }

    private static func merged(_ maps: [CELValue]) throws(CELFault) -> CELMap {
        var entries: [CELMap.Entry] = []
        for value in maps {
            guard case .map(let map) = value else { throw .noSuchOverload }
            for entry in map.entries {
                guard !entries.contains(where: { $0.key.equals(entry.key) == true }) else {
                    throw .failure("insert failed: key already exists")
                }
                entries.append(entry)
            }
        }
        return CELMap(entries)
    }
}
