import PlanPage
import Testing

@Suite("The plan as a page")
struct PlanPageTests {
    @Test("contains its data, style and scripts, and loads no other file")
    func isOneFile() {
        let page = PlanPage.html(document: #"{"title":"gpus"}"#)
        #expect(page.hasPrefix("<!doctype html>"))
        #expect(page.contains(#"<script id="document" type="application/json">{"title":"gpus"}</script>"#))
        #expect(page.contains("class MapView") && page.contains("--page: #fff"))
        for foreign in ["{{", "src=", "http://", "https://"] { #expect(!page.contains(foreign)) }
    }

    @Test("says so if it is a dry run's", arguments: [true, false])
    func dryRun(isDryRun: Bool) {
        let page = PlanPage.html(document: "{}", linksComparison: true, isDryRun: isDryRun)
        #expect(page.contains("<b>Dry run.</b>") == isDryRun)
    }

    @Test("text that looks like markup or a placeholder is shown as text")
    func textStaysText() {
        let page = PlanPage.html(document: #"{"title":"</script><script>alert(1)</script>{{script}}"}"#)
        #expect(page.contains(#""\u003c/script>\u003cscript>alert(1)\u003c/script>{{script}}""#))
        #expect(!page.contains("<script>alert"))
    }
}
