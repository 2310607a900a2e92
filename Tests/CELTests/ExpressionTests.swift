import KubernetesAPI
import Testing

@testable import CEL

/// The result of an expression as text: a value, `error: …` or `unknown: …`.
func outcome(of text: String, _ variables: [String: CELValue] = [:], costLimit: Int = 1_000_000) -> String {
    do throws(CELSyntaxError) {
        switch try CELExpression(parsing: text).evaluate(variables, costLimit: costLimit) {
        case .value(let value): return value.text
        case .failure(let message): return "error: \(message)"
        case .unknown(let part): return "unknown: \(part)"
        }
    } catch {
        return "no expression: \(error)"
    }
}

extension CELValue {
    var text: String {
        switch self {
        case .null: "null"
        case .boolean(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .unsigned(let number): "\(number)u"
        case .number(let number): "\(number)"
        case .string(let text): "'\(text)'"
        case .bytes(let bytes): "\(bytes)"
        case .list(let elements): "[" + elements.map(\.text).joined(separator: ", ") + "]"
        case .map(let map): "{" + map.entries.map { "\($0.key.text): \($0.value.text)" }.joined(separator: ", ") + "}"
        case .quantity(let quantity): "quantity \(quantity)"
        case .version(let version): "version \(version.major).\(version.minor).\(version.patch)"
        case .duration(let nanoseconds): "\(nanoseconds)ns"
        case .timestamp(let nanoseconds): "\(nanoseconds)ns since 1970"
        case .address(let address): "\(address)"
        case .network(let range): "\(range)"
        case .optional(let content): "optional(\(content?.text ?? "none"))"
        }
    }
}

@Suite("Expressions in CEL")
struct ExpressionTests {
    private static let table: KeyValuePairs<String, String> = [
        // Numbers.
        "1 + 2 * 3 - 4 / 2 % 3": "5", "-7 / 2": "-3", "-7 % 3": "-1", "1.5 + 2.5": "4.0", "0x10": "16", "7u - 2u": "5u",
        "-9223372036854775808": "-9223372036854775808", "--3": "3", "5 - -3": "8", "1e3": "1000.0", ".5 + .5": "1.0",
        "9223372036854775807 + 1": "error: integer overflow", "1u - 2u": "error: unsigned integer overflow",
        "-(-9223372036854775807 - 1)": "error: integer overflow", "1 / 0": "error: division by zero",
        "1 % 0": "error: modulus by zero", "1 + 1.0": "error: no such overload", "'a' + 1": "error: no such overload",
        "1.0 / 0.0 > 5": "true",
        // Comparisons, across the types of numbers.
        "1 == 1.0 && 1u == 1 && 2 > 1.5 && 1u < 2": "true", "1 == '1'": "false", "null == null": "true",
        "9007199254740993 == 9007199254740992.0": "true", "9007199254740993 > 9007199254740992.0": "false",
        "'a' < 'b' && false < true": "true", "'a' < 1": "error: no such overload",
        "double('NaN') == double('NaN')": "false",
        "double('NaN') < 1.0": "error: NaN values cannot be ordered", "[1, 2] == [1.0, 2u]": "true",
        "{'a': 1, 'b': [2]} == {'b': [2], 'a': 1}": "true", "[1] != [2]": "true", "1 in [3, 1.0]": "true",
        "has(dyn('a').b)": "false", "dyn('a').b": "error: no such key: b",
        "'a' in {'a': 1}": "true", "4 in {'a': 1}": "false",
        // `&&` and `||` ignore an error on one side if the other side decides the result.
        "true || 1 / 0 == 1": "true", "1 / 0 == 1 || true": "true", "1 / 0 == 1 && false": "false",
        "1 / 0 == 1 && true": "error: division by zero", "1 && true": "error: no such overload", "1 && false": "false",
        "false && url('x').getHost() == ''": "false", "true && isURL('x')": "unknown: the function isURL",
        "isURL('x') && 1 / 0 == 1": "unknown: the function isURL",
        "1 / 0 == 1 || isURL('x')": "unknown: the function isURL",
        "true ? 1 : 1 / 0": "1", "false ? 1 : true ? 2 : 3": "2", "1 ? 2 : 3": "error: no such overload",
        "!!true": "true",
        // Texts.
        "'aé'.size() + size('b')": "3", "\"a\\n\\x41\\u00e9\\101'\"": "'a\nAéA''", "r'a\\n'": "'a\\n'",
        "'''a'b\n'''": "'a'b\n'", "b'\\xff'": "[255]", "'HBM3'.lowerAscii()": "'hbm3'", "'Äb'.upperAscii()": "'ÄB'",
        "'abc'.startsWith('ab') && 'abc'.endsWith('bc') && 'abc'.contains('b') && 'a'.contains('')": "true",
        "'a,b,,c'.split(',')": "['a', 'b', '', 'c']", "'a,b,c'.split(',', 2)": "['a', 'b,c']",
        "'ab'.split('')": "['a', 'b']",
        "['a', 'b'].join('-')": "'a-b'", "'abab'.replace('b', 'xy')": "'axyaxy'",
        "'abab'.replace('ab', 'c', 1)": "'cab'",
        "'ab'.replace('', '.')": "'.a.b.'", "'tacocat'.indexOf('ac')": "1", "'tacocat'.lastIndexOf('c')": "4",
        "'tacocat'.substring(4)": "'cat'", "'tacocat'.substring(0, 4)": "'taco'", "'tacocat'.charAt(7)": "''",
        "'abc'.substring(3, 2)": "error: invalid substring range. start: 3, end: 2", "' a \t'.trim()": "'a'",
        "'é' == 'e\\u0301'": "false", "'a123b45'.findAll('[0-9]+')": "['123', '45']",
        "'a123b'.find('[0-9]{2}')": "'12'", "'éa'.findAll('a*')": "['', 'a']",
        // Lists and maps.
        "[1, 2, 3][1]": "2", "[1][1]": "error: index out of bounds: 1", "{'a': 1}.a + {'a': 1}['a']": "2",
        "{'a': 1}.b": "error: no such key: b", "{1: 2}[1u]": "2", "has({'a': 1}.a) && !has({'a': 1}.b)": "true",
        "[1, 2, 3].all(x, x > 0)": "true", "[1, 2, 3].exists(x, x > 2)": "true",
        "[1, 2, 3].exists_one(x, x > 1)": "false",
        "[1, 2, 3].filter(x, x > 1)": "[2, 3]", "[1, 2].map(x, x * 2)": "[2, 4]", "[1, 2].map(x, x > 1, x * 2)": "[4]",
        "{'a': 1, 'b': 2}.map(k, k)": "['a', 'b']", "[0, 1].all(x, 1 / x == 2)": "false",
        "[0, 1].exists(x, 1 / x == 1)": "true", "[0, 1].all(x, 1 / x == 1)": "error: division by zero",
        "[[1, 2], [3]].map(x, x.map(y, y + size(x)))": "[[3, 4], [4]]", "[3, 1, 2].isSorted()": "false",
        "[3, 1, 2].sum() + [3, 1, 2].min() + [3, 1, 2].max()": "10", "sets.contains([1, 2, 3], [2, 1])": "true",
        "sets.intersects([1], [2])": "false", "sets.equivalent([1, 1], [1.0])": "true",
        "{'a': 1, 'b': 2}.exists(k, v, k == 'b' && v == 2)": "true", "[5, 7].all(i, v, v > i + 4)": "true",
        "{'a': 1}.exists_one(k, v, v == 1)": "true", "[5, 7].transformList(i, v, i > 0, v + i)": "[8]",
        "{'a': 1, 'b': 2}.transformList(k, v, k)": "['a', 'b']",
        "{'a': 1, 'b': 2}.transformMap(k, v, v > 1, v * 2)": "{'b': 4}",
        "{'a': 1, 'b': 2}.transformMapEntry(k, v, {v: k})": "{1: 'a', 2: 'b'}",
        "['a', 'a'].transformMapEntry(i, v, {v: i})": "error: insert failed: key already exists",
        // Names.
        "cel.bind(x, 2, x * x)": "4", "cel.bind(x, 1, cel.bind(x, x + 1, x))": "2",
        "x": "error: undeclared reference to 'x'",
        "[1, 2].all(ip, ip.size() == 1)": "error: no such overload",
        // Optional values.
        "{'a': 1}.?a": "optional(1)", "{'a': 1}.?b.c": "optional(none)", "{'a': 1}[?'b'].orValue(7)": "7",
        "{'a': {'b': 1}}.?a.b.orValue(7)": "1", "{'a': 1}.?b.hasValue()": "false", "[1][?3]": "optional(none)",
        "{'a': 1}.?b.or({'a': 1}.?a).value()": "1", "optional.none().value()": "error: optional.none() dereference",
        "optional.of(1).optMap(x, x + 1)": "optional(2)", "[?{'a': 1}.?b, 3]": "[3]",
        "{?'x': optional.of(1)}": "{'x': 1}",
        // Types.
        "int('12') + int(3.9) + int(2u)": "17", "int('x')": "error: type conversion error from 'string' to 'int'",
        "int(1e30)": "error: integer overflow", "double(3) / 2.0": "1.5",
        "string(12) + string(true) + string(1.5)": "'12true1.5'",
        "bool('true')": "true", "dyn(1) == 1": "true",
        // Functions that Kubernetes adds to CEL.
        "quantity('1Gi') == quantity('1024Mi') && quantity('1.5G').isGreaterThan(quantity('1G'))": "true",
        "quantity('200M').compareTo(quantity('0.2G'))": "0",
        "quantity('50k').add(quantity('20k')).sub(20).asInteger()": "69980",
        "isQuantity('200K') || isQuantity('')": "false", "quantity('1') < quantity('2')": "error: no such overload",
        "quantity('9999999999999999999999999999999999999G').isInteger()":
            "unknown: a quantity of 9999999999999999999999999999999999999G",
        "semver('1.10.0').isGreaterThan(semver('1.9.0')) && semver('1.0.0-a').isLessThan(semver('1.0.0'))": "true",
        "semver('1.0.0-alpha.1').compareTo(semver('1.0.0-alpha.beta'))": "-1",
        "isSemver('1.0') || isSemver('v1.0.0')": "false",
        "semver('v1.02', true) == semver('1.2.0')": "true", "semver('1.0.0+a') == semver('1.0.0+b')": "true",
        "semver('1.2.3').minor()": "2", "semver('1.0.0') == '1.0.0'": "error: no such overload",
        "semver('1.0.0') != '1.0.0'": "true", "'1.0.0' == semver('1.0.0')": "false",
        "ip('10.1.2.3').family() == 4 && ip('2001:DB8:0:0::1') == ip('2001:db8::1')": "true",
        "string(ip('1:0:0:2:0:0:0:3')) + ' ' + string(ip('::')) + ' ' + string(ip('64:ff9b::1.2.3.4'))":
            "'1:0:0:2::3 :: 64:ff9b::102:304'",
        "isIP('::-0') || isIP('::+1')": "false",
        "isIP('10.0.0.01') || isIP('::ffff:1.2.3.4') || isIP('fe80::1%eth0') || isIP('1::2::3') || isIP('1.2.3')":
            "false",
        "ip.isCanonical('2001:db8::1') && !ip.isCanonical('2001:DB8::1')": "true",
        "ip('x')": "error: IP Address \"x\" parse error during conversion from string",
        "ip('127.0.0.1').isLoopback() && ip('169.254.1.1').isLinkLocalUnicast() && ip('::').isUnspecified()": "true",
        "ip('224.0.0.1').isLinkLocalMulticast() && ip('8.8.8.8').isGlobalUnicast()": "true",
        "ip('ff02::1').isGlobalUnicast() || ip('255.255.255.255').isGlobalUnicast()": "false",
        "cidr('10.0.0.0/8').containsIP('10.1.2.3') && !cidr('10.0.0.0/8').containsIP(ip('11.0.0.1'))": "true",
        "cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && !cidr('10.1.0.0/16').containsCIDR('10.0.0.0/8')": "true",
        "string(cidr('10.1.2.3/8').masked()) + ' ' + string(cidr('::1/0').masked())": "'10.0.0.0/8 ::/0'",
        "cidr('10.1.2.3/8').ip() == ip('10.1.2.3') && cidr('::/64').prefixLength() == 64": "true",
        "isCIDR('10.0.0.0/33') || isCIDR('10.0.0.0/08') || isCIDR('10.0.0.0')": "false",
        "strings.quote('a\"b\\n')": "'\"a\\\"b\\n\"'",
        "duration('1h30m') == duration('90m') && duration('1.5s') > duration('1s')": "true",
        "timestamp('2026-01-01T00:00:00Z') + duration('1h') == timestamp('2026-01-01T01:00:00Z')": "true",
    ]

    @Test("has the value that Kubernetes gives it", arguments: Self.table.map { ($0.key, $0.value) })
    func value(text: String, expected: String) {
        #expect(outcome(of: text) == expected)
    }

    @Test(
        "reports where a text stops being a valid expression",
        arguments: [
            ("?!", "line 1, column 1: Syntax error: unexpected '?'"),
            ("1 +", "line 1, column 4: Syntax error: unexpected end"),
            ("a\n  b", "line 2, column 3: Syntax error: unexpected 'b'"),
            ("'a", "line 1, column 1: Syntax error: token recognition error: an unterminated string"),
            ("a # b", "line 1, column 3: Syntax error: token recognition error at: '#'"),
            ("has(a)", "line 1, column 7: invalid argument to has() macro"),
            ("'a'.matches('(')", "line 1, column 17: invalid matches argument: missing )"),
            ("9223372036854775808", "line 1, column 1: invalid int literal"),
            ("", "line 1, column 1: Syntax error: unexpected end"),
        ])
    func syntax(text: String, error: String) {
        #expect(outcome(of: text) == "no expression: \(error)")
    }

    @Test("reports unsupported parts")
    func unknownParts() throws {
        let expression = try CELExpression(
            parsing: "isURL('x') || a.getFullYear() > 2 || format.named('uuid') == d || A{b: 1} == c")
        #expect(
            expression.unknownParts == [
                "the function isURL", "the function getFullYear", "the function format.named", "a message literal",
            ])
    }

    @Test("a long chain of operators does not count as deep nesting")
    func longChain() {
        #expect(outcome(of: Array(repeating: "1", count: 5_000).joined(separator: "+")) == "5000")
        #expect(outcome(of: Array(repeating: "true", count: 5_000).joined(separator: "&&")) == "true")
        #expect(outcome(of: String(repeating: "!", count: 9_999) + "true") == "false")
        #expect(outcome(of: "{}" + String(repeating: ".a", count: 5_000)) == "error: no such key: a")
    }

    @Test(
        "thousands of nested brackets are reported as unsupported",
        arguments: ["(", "[", "-(", "!(", "{1:", "a?b:", "size("])
    func deep(opening: String) {
        #expect(outcome(of: String(repeating: opening, count: 9_000)) == "unknown: an expression nested too deeply")
    }

    @Test(
        "an expression that would take too long is stopped by its cost",
        arguments: [
            // Lists that contain the same list twice, nested 25 times.
            (1...25).reduce("b == c") { text, _ in "cel.bind(b, [b, b], cel.bind(c, [c, c], \(text)))" },
            (1...40).reduce("size(x)") { text, _ in "cel.bind(x, x + x, \(text))" },
            (1...10).reduce("size(x)") { text, _ in "cel.bind(x, x.replace('a', x), \(text))" },
            "l.all(a, l.all(b, l.all(c, l.all(d, l.all(e, l.all(f, a + b + c + d + e + f >= 0))))))",
        ])
    func cost(text: String) {
        let variables: [String: CELValue] = [
            "x": .string("aaaaaaaaaaaaaaaa"), "b": .list([.integer(1)]), "c": .list([.integer(1)]),
            "l": .list((0..<20).map { .integer($0) }),
        ]
        #expect(
            outcome(of: text, variables, costLimit: 50_000) == "error: operation cancelled: actual cost limit exceeded")
    }
}
