import Primitives
import Testing

@Suite("Text for readers")
struct SafeTextTests {
    @Test(
        "control characters are escaped once, and other text stays",
        arguments: [
            ("a\r\nb\u{7}", #"a\r\nb\u{07}"#), ("\u{1B}[2J", #"\u{1B}[2J"#), ("\u{9B}1m\u{7F}", #"\u{009B}1m\u{7F}"#),
            ("a\u{202E}b\u{2028}", #"a\u{202E}b\u{2028}"#), (#"Zürich 訓練 \n "…""#, #"Zürich 訓練 \n "…""#),
        ])
    func line(text: String, expected: String) {
        #expect(SafeText.line(text) == expected)
        #expect(SafeText.line(expected) == expected)
    }

    @Test("intended line breaks stay, but not a carriage return before them")
    func lineBreaks() { #expect(SafeText.keepingLineBreaks("a\r\n\nb\n") == "a\\r\n\nb\n") }

    @Test("a line is cut by its bytes, between characters")
    func limit() {
        #expect(SafeText.line("訓練訓練", limitBytes: 8) == "訓練")
        #expect(SafeText.line("abc", limitBytes: 3) == "abc")
    }

    @Test(
        "the secrets in URLs are hidden",
        arguments: [
            ("at https://me:pw@host:1/x: refused", "at https://***@host:1/x: refused"),
            ("(http://host/x?token=a@b), socks5://a/b@h", "(http://host/x?***), socks5://***@h"),
            (#"found "https://t@h?k=v", expected"#, #"found "https://***@h?***", expected"#),
            ("me@example.org? http://host:9090 ://", "me@example.org? http://host:9090 ://"),
        ])
    func secrets(text: String, expected: String) { #expect(SafeText.withoutURLSecrets(text) == expected) }
}
