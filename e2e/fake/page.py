"""Uses the controller's page as a person does: picks a gang, reads why a pod waits, sees a placement arrive.
Then reads the page that `berth plan` writes for a cluster with a queue and a broken node, and a dry run's comparison.
At last it reads cost, teams and activity while a spot node is reclaimed.

usage: page.py BIN [FOLDER]

FOLDER gets a screenshot of each of three sizes.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from browser import Browser
from page_scene import SpotScene
from stage import PODS, Stage

HOSTILE = "<img src=x onerror=document.title='broken'>"


def pod(name, gpus, **metadata):
    limits = {"nvidia.com/gpu": str(gpus)}
    return {
        "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, **metadata},
        "spec": {
            "schedulingGates": [{"name": "berth.dev/placement"}],
            "containers": [{"name": "main", "image": "none", "resources": {"limits": limits}}],
        },
    }


def gang(name):
    """The metadata of a member of a gang of two."""
    return {"labels": {"berth.dev/pod-group": name}, "annotations": {"berth.dev/min-member": "2"}}


def expect(what, is_so):
    if not is_so:
        sys.exit(f"e2e: not so: {what}")
    print(f"e2e: {what}", flush=True)


def item(name):
    """The list's button of a workload."""
    return f"[...document.querySelectorAll('#list button')].find(button => button.textContent.includes('{name}'))"


def play(stage, browser):
    for member in range(2):
        stage.call("POST", PODS, pod(f"trainer-{member}", 8, **gang("trainer")))
    stage.call("POST", PODS, pod("too-large", 16))
    browser.open(stage.pages + "/")
    running = "berth.cluster.pods.filter(pod => pod.workload === 'default/trainer' && !pod.starts)"
    browser.wait_for("the gang runs", f"{running}.length === 2")
    browser.wait_for("the large pod waits", f"!!{item('too-large')}")
    print("e2e: a gang and a waiting pod are shown, without a reload", flush=True)

    browser.value(f"{item('too-large')}.click()")
    reason = browser.value("document.querySelector('.detail').innerText")
    expect("the waiting pod says what it asks for and what would help", "16" in reason and "What would help" in reason)
    expect("a link leads to what is selected", "too-large" in browser.value("location.hash"))

    browser.press("Escape")
    browser.value("document.getElementById('canvas').focus()")
    browser.press("ArrowRight")
    spoken = browser.value("document.getElementById('spoken').textContent")
    expect("arrow keys read GPUs to a screen reader", "GPU 0" in spoken)

    browser.value("document.getElementById('search').focus()")
    browser.call("Input.insertText", text="TRAINER-1")
    expect("a search finds a pod", "default/trainer-1" in browser.value("document.getElementById('list').innerText"))
    browser.press("Escape")

    stage.call("POST", PODS, pod("arrives", 2))
    browser.wait_for("a new pod arrives on the map", "!!berth.cluster.podsByName.get('default/arrives')")
    expect("what changed is listed", browser.wait_for("changes", "document.querySelector('.changes')?.innerText"))

    for member in range(2):
        stage.call("POST", PODS, pod(f"next-{member}", 8, **gang("next")))
    browser.wait_for("a gang enters the queue", "document.getElementById('queue')?.innerText.includes('default/next')")
    print("e2e: a gang that waits for its turn is in the queue", flush=True)


def troubled_cluster():
    """Four nodes, of which one is faulty. Each of the others has 1 free GPU. The oldest waiting pod is the smallest."""
    objects = []
    for index, team in enumerate(["vision", "vision", "speech", "speech"]):
        name, resources = f"gpu-{index}", {"cpu": "64", "memory": "512Gi", "pods": "110", "nvidia.com/gpu": "8"}
        conditions = [{"type": kind, "status": "True"} for kind in ["Ready", *["XIDErrors"] * (index == 3)]]
        status = {"capacity": resources, "allocatable": resources, "conditions": conditions}
        objects.append({"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}, "status": status})
        running = pod(f"runs-{index}", 7, namespace=team, annotations={"berth.dev/run-time": f"{20 + index}h"})
        running["spec"] = {"nodeName": name, "containers": running["spec"]["containers"]}
        objects.append(running | {"status": {"phase": "Running", "startTime": "2026-12-01T00:00:00Z"}})
    objects.append(pod("oldest", 4, namespace="speech", creationTimestamp="2026-11-30T02:00:00Z"))
    objects.append(pod("a-long-name-" * 5 + "0", 8, namespace="vision", creationTimestamp="2026-12-01T07:30:00Z"))
    return {"apiVersion": "v1", "kind": "List", "items": objects}


def text(browser, selector):
    return browser.value(f"document.querySelector({selector!r}).innerText")


def click(browser, selector):
    browser.value(f"document.querySelector({selector!r}).click()")


def edit(browser, statements=""):
    """Shows the page's own document, after the statements have changed `source`."""
    source = "JSON.parse(document.getElementById('document').textContent)"
    browser.value(f"{{ const source = {source}; {statements}; berth.take(source); }}")


def has_colour(browser, name):
    """Whether a pixel of the map has this colour of the style sheet."""
    return browser.value(f"""{{
        const colour = getComputedStyle(document.documentElement).getPropertyValue('--{name}').trim();
        const [red, green, blue] = colour.match(/\\w\\w/g).map(digits => parseInt(digits, 16));
        const canvas = document.getElementById('canvas');
        const image = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
        new Uint32Array(image.data.buffer).includes(new Uint32Array(new Uint8Array([red, green, blue, 255]).buffer)[0]);
    }}""")


def read_queue(browser):
    first, second = browser.value("[...document.querySelectorAll('#queue .item')].map(row => row.innerText)")
    expect("the list is in the order of the queue", "speech/oldest" in first and "a-long-name" in second)
    expect("a row has the wait and the likely start", "waited 30h" in first and "in about" in first)
    expect("a reserved node is marked", "1 node reserved" in first and has_colour(browser, "plan"))
    click(browser, "#queue .item:last-of-type")
    detail = text(browser, ".detail")
    expect("a queued pod says who is ahead", "behind speech/oldest" in detail)
    expect("work that waits for its turn is not told to add nodes", "Add " not in text(browser, "#list"))
    browser.press("Escape")
    expect("a reserved GPU does not count as free", "1 reserved" in text(browser, "#strip"))
    expect("unusable GPUs can be counted", "2 free that no waiting pod can use" in text(browser, "#strip"))


def read_trouble(browser):
    is_one_line = text(browser, "#trouble-line") == "1 node broken" and "XIDErrors" not in text(browser, "body")
    expect("trouble is one line", is_one_line)
    edit(browser, """for (let index = 4; index < 2000; index++)
        source.cluster.nodes.push({...source.cluster.nodes[0], name: `gpu-${index}`, zone: `zone-${index % 3}`})""")
    expect("a broken node is marked among 2,000", "1 broken" in text(browser, "#map") and has_colour(browser, "need"))
    click(browser, "#trouble-line")
    drawn = browser.value("berth.map.layout.rows.map(row => row.node.name)")
    expect("the line opens a list of causes", "XIDErrors" in text(browser, "body"))
    expect("the map then shows the broken node", drawn == ["gpu-3"])
    browser.press("Escape")
    edit(browser)


def read_teams_and_savings(browser):
    was_grey = not has_colour(browser, "team-0")
    click(browser, "#by-team")
    is_coloured = has_colour(browser, "team-0") and has_colour(browser, "team-1")
    expect("the map can be coloured by team", was_grey and is_coloured and "14 vision" in text(browser, "#strip"))
    was_silent = "on demand" not in text(browser, "header")
    edit(browser, "source.plan.savings = {spentUSD: 400, onDemandUSD: 1000, idleUSD: 30, repeatedUSD: 0}")
    expect("a saving is shown if there is one", was_silent and "$600 less than on demand" in text(browser, "header"))


def check_text_and_edges(browser, pictures):
    edit(browser, f"""const hostile = {HOSTILE!r};
        source.title = source.plan.unhealthyNodes[0].cause = source.plan.queue[0].start.message = hostile;
        source.cluster.pods[0].pod = `${{hostile}}/pod`""")
    click(browser, "#queue .item")
    expect("names stay text", browser.value("!document.querySelector('img') && document.title.includes('<img')"))
    overflows = """berth.draw(), [...document.querySelectorAll('html, nav, header, main, aside, #trouble')]
        .some(part => part.scrollWidth > part.clientWidth)"""
    for name, width, height in (("desktop", 1440, 900), ("laptop", 1100, 700), ("phone", 390, 844)):
        browser.resize(width, height)
        browser.wait_for("the new size", f"innerWidth === {width}")
        if pictures:
            browser.value("berth.draw()")
            browser.screenshot(pictures / f"{name}.png")
        found = []
        for button in ("[data-show=list]", "#trouble-line", "[data-show=map]", "#trouble-line"):
            click(browser, button)
            found.append(browser.value(overflows))
        expect(f"nothing is cut off at {width} pixels", not any(found))


def read_plan(binaries, folder, browser, pictures):
    """No controller changes this page, so the checks need not wait."""
    cluster, page = folder / "cluster.json", folder / "plan.html"
    cluster.write_text(json.dumps(troubled_cluster()))
    command = [binaries / "berth", "plan", "-f", cluster, "--at", "2026-12-01T08:00:00Z", "-o", "html"]
    plan = subprocess.run(command, stdout=subprocess.PIPE)
    expect("the plan has waiting pods", plan.returncode == 3)
    page.write_bytes(plan.stdout)
    browser.call("Page.navigate", url=page.as_uri())
    browser.wait_for("the plan's page", "location.protocol === 'file:' && !!window.berth")
    read_queue(browser)
    read_trouble(browser)
    read_teams_and_savings(browser)
    check_text_and_edges(browser, pictures)


def read_comparison(binaries: pathlib.Path, folder: pathlib.Path, browser: Browser) -> None:
    """A pod waits for a scheduler that does not exist, although the nodes are empty."""
    stage = Stage(binaries, folder / "dry-run", "--nodes", "2xgpu:8", flags=["--dry-run"])
    try:
        waiting = pod("waiting", 8)
        waiting["spec"] |= {"schedulingGates": [], "schedulerName": "absent"}
        stage.call("POST", PODS, waiting)
        command = [binaries / "berth", "compare", "--controller", stage.pages]
        stage.wait_for("berth compare finds a gain", lambda: b"waited 100 % less" in subprocess.check_output(command))
        browser.open(stage.pages)
        expect("the page says that it is a dry run's", "Dry run." in text(browser, "header"))
        click(browser, "nav a")
        browser.wait_for("the comparison's plots", "document.querySelectorAll('figure path.berth[d]').length === 4")
        expect("the comparison begins with its answer", "waited 100 % less" in text(browser, "h1"))
        expect("it says what it assumes", "did not finish (1)" in text(browser, "#assumptions"))
        expect("it fits a phone", browser.value("document.documentElement.scrollWidth") == 390)
    finally:
        stage.stop()


def view(browser: Browser, name: str) -> str:
    """Opens a tab, and returns its text with single spaces."""
    click(browser, f"[data-show={name}]")
    return " ".join(text(browser, "main").split())


def read_operations(scene: SpotScene, browser: Browser) -> None:
    lost, _ = scene.train(2)
    browser.resize(1440, 900)
    browser.open(scene.pages + "/#view=teams")
    browser.wait_for("a link opens the teams", "document.getElementById('panel')?.innerText.includes('1 pod')")
    expect("a team has its use, guarantee, waiting work and cost", "vision 12 16 4 1 pod $32.94" in view(browser, "teams"))
    browser.wait_for(
        "the price is that of all nodes",
        "document.getElementById('views').innerText.includes('$81.87 an hour, 2 nodes on spot')")
    cost = view(browser, "cost")
    expect("spending is shown against its limits", "$16.00 an hour, of at most $60.00" in cost and "$20,000" in cost)
    expect("the history has two charts", browser.value("document.querySelectorAll('figure canvas').length") == 2)

    scene.reclaim(lost)
    browser.wait_for("the notice", "document.getElementById('views').innerText.includes('1 node being reclaimed')")
    explanation = scene.page(f"/explain/{lost}")
    expect("the node's explanation agrees", "spot, $8.00 an hour" in explanation and "being reclaimed" in explanation)
    view(browser, "activity")
    click(browser, "#panel button")
    expect("its name leads to the map", "spot, at $8.00" in text(browser, "#note") and has_colour(browser, "need"))
    browser.press("Escape")
    view(browser, "activity")
    browser.wait_for("the eviction", "document.getElementById('panel').innerText.includes('Evicted research/llm-0')")
    expect("a purchase has its reason", f"$8.00 an hour Gang research/llm loses node {lost}" in view(browser, "activity"))


def check_large_views(browser: Browser) -> None:
    """Multiplies the data of a page whose controller has stopped."""
    edit(browser, f"""const hostile = {HOSTILE!r} + 'long'.repeat(20);
        const many = (length, make) => Array.from({{length}}, (_, index) => make(hostile + index));
        source.cluster.nodes = many(5000, name => ({{...source.cluster.nodes.at(-1), name}}));
        source.transitions = many(500, node => ({{node, kind: 'reclaimed', state: 'being reclaimed', cause: hostile}}));
        source.teams = many(300, name => ({{...source.teams.at(-1), name}}));
        source.bill = many(40, type => ({{...source.bill[0], type}}));
        source.operations.activity = many(100, text => ({{time: 1, kind: 'evicted', text, reason: hostile}}))""")
    fits = "[...document.querySelectorAll('html, main, #views')].every(part => part.scrollWidth <= part.clientWidth)"
    for width in (1440, 390):
        browser.resize(width, 900)
        browser.wait_for("the new size", f"innerWidth === {width}")
        expect("reclaimed nodes are counted among 5,000", "500 being reclaimed" in view(browser, "map"))
        for name in ("cost", "teams", "activity"):
            is_text = HOSTILE in view(browser, name) and browser.value("!document.querySelector('img')")
            expect(f"the view of {name} fits {width} pixels, and names stay text", is_text and browser.value(fits))


def main():
    binaries = pathlib.Path(sys.argv[1]).resolve()
    pictures = pathlib.Path(sys.argv[2]) if len(sys.argv) > 2 else None
    if pictures:
        pictures.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="berth-page-") as folder:
        stage = Stage(binaries, pathlib.Path(folder) / "stage", "--nodes", "4xgpu:8")
        browser = None
        try:
            browser = Browser(1440, 900)
            play(stage, browser)
            read_plan(binaries, pathlib.Path(folder), browser, pictures)
            read_comparison(binaries, pathlib.Path(folder), browser)
            scene = SpotScene(binaries, pathlib.Path(folder) / "spot")
            try:
                read_operations(scene, browser)
            finally:
                scene.stop()
            check_large_views(browser)
            expect("no script failed", not browser.problems or sys.exit("\n".join(browser.problems)))
        finally:
            if browser:
                browser.close()
            stage.stop()
    print("e2e: the page works", flush=True)


if __name__ == "__main__":
    main()
