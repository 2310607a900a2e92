import Testing

@testable import CEL

@Suite("Regular expressions")
struct PatternTests {
    /// The leftmost match of the pattern, or nil.
    private func match(_ pattern: String, _ text: String) throws -> String? {
        try Pattern(pattern).firstMatch(in: text).map { String(decoding: Array(text.utf8)[$0], as: UTF8.self) }
    }

    @Test(
        "finds the leftmost match that comes first in the expression",
        arguments: [
            ("a|ab", "xab", "a"), ("(?:ab|a)(c|bcd)", "abcd", "abc"), ("a*", "baa", ""), ("a+?", "aaa", "a"),
            ("a{2,3}", "aaaa", "aaa"), ("a{2,}", "aaaa", "aaaa"), ("x{0,2}y", "xxxy", "xxy"),
            ("^.*a100.*$", "nvidia a100", "nvidia a100"),
            ("[^a-c]+", "abxyc", "xy"), ("[]a]+", "x]a", "]a"), ("[a\\-z]+", "b-a", "-a"),
            ("\\bfoo\\b", "a foo b", "foo"),
            ("(?i)NVIDIA", "nViDiA", "nViDiA"), ("(?i:h)200", "H200", "H200"), ("\\d+\\.\\d+", "v12.5", "12.5"),
            ("a.c", "a\nc a-c", "a-c"), ("(?s)a.c", "a\nc", "a\nc"), ("(?m)^b$", "a\nb\nc", "b"),
            ("[[:upper:]]+", "abCD", "CD"),
            ("a{,2}", "a{,2}", "a{,2}"), ("(a*)*b", "aaab", "aaab"), ("(|a)+", "aaa", ""), ("é.", "xéy", "éy"),
            ("[\\w-]+", "!a-b!", "a-b"), ("\\pL+", "1é2", "é"), ("\\Qa.\\E", "ab a.", "a."), ("(?U)a+", "aa", "a"),
            ("(?i)é", "É", "É"), ("(?<name>a)b", "ab", "ab"),
        ])
    func matches(pattern: String, text: String, expected: String) throws {
        #expect(try self.match(pattern, text) == expected)
    }

    @Test(
        "finds nothing if there is no match",
        arguments: [("^b", "ab"), ("a$", "ab"), ("\\Bfoo", "foo"), ("[^ab]", "ab"), ("a{3}", "aa")])
    func noMatch(pattern: String, text: String) throws {
        #expect(try self.match(pattern, text) == nil)
    }

    @Test(
        "refuses what Go refuses",
        arguments: [
            "(", ")", "a**", "*", "[a", "a{2,1}", "a{1001}", "\\", "[b-a]", "(?=a)", "(?<=a)", "((a{500}){500}){500}",
            "\\y",
        ])
    func invalid(pattern: String) {
        do throws(Pattern.Problem) {
            _ = try Pattern(pattern)
            Issue.record("\(pattern) was taken")
        } catch {
            guard case .invalid = error else { return #expect(Bool(false), "\(error)") }
        }
    }

    @Test(
        "reports an expression that is too large",
        arguments: [
            "\\pL{1000}", String(repeating: "\\PN|", count: 33), String(repeating: "[ab]{1000}", count: 100),
            String(repeating: "(a{2,1000}b){0}", count: 21),
        ])
    func unknown(pattern: String) {
        do throws(Pattern.Problem) {
            _ = try Pattern(pattern)
            Issue.record("\(pattern) was taken")
        } catch {
            guard case .unknown = error else { return #expect(Bool(false), "\(error)") }
        }
    }

    @Test("takes linear time for expressions that make other engines backtrack")
    func backtracking() throws {
        #expect(try self.match("^(a+)+$", String(repeating: "a", count: 5_000) + "b") == nil)
    }
}
