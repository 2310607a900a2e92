import SchedulingModel
import Testing

@Suite("The directory of gangs")
struct GangDirectoryTests {
    @Test("agrees with a hierarchy after any changes, also with cycles and missing parents", arguments: 0..<UInt64(20))
    func agreesWithHierarchy(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let keys = (0..<6).map { PodGroupKey(namespace: "ml", name: "g\($0)") }
        var directory = GangDirectory()
        for step in 0..<40 {
            let key = keys[Int(generator.next() % 6)]
            let parent = generator.next() % 3 == 0 ? nil : keys[Int(generator.next() % 6)]
            let group = generator.next() % 4 == 0 ? nil : PodGroup(key: key, parent: parent, minMember: 1)
            let isChange = directory.groups[key] != group
            #expect(directory.replace(key, by: group) == isChange)
            let hierarchy = GroupHierarchy(directory.groups.values)
            for key in keys {
                #expect(directory.gang(of: key) == hierarchy.gang(of: key), "step \(step)")
                let below = keys.filter { directory.groups[$0] != nil && hierarchy.gang(of: $0) == key }
                #expect(directory.groups(of: key).map(\.key).sorted() == below, "step \(step)")
            }
        }
    }
}
