extension Dictionary {
    /// Files a member of an index under another key; nil stands for none. No set is left empty.
    @inlinable
    package mutating func move<Member>(_ member: Member, from old: Key?, to new: Key?) where Value == Set<Member> {
        guard old != new else { return }
        if let old {
            self[old]?.remove(member)
            if self[old]?.isEmpty == true { self[old] = nil }
        }
        if let new { self[new, default: []].insert(member) }
    }
}
