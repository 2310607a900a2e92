// The page. It keeps one state and redraws it after each change. It only sends requests to its own server.

const byID = id => document.getElementById(id);

class Page {
  constructor(source) {
    this.selection = selectionFromAddress();
    this.view = new URLSearchParams(location.hash.slice(1)).get('view') ?? 'map';
    this.rowLimits = new Map();
    this.shown = null;
    this.changes = [];
    this.showsTeams = this.selection?.kind === 'team';
    this.showsTrouble = false;
    this.map = new MapView(byID('map'), byID('canvas'), byID('footer'), byID('spoken'));
    this.list = new ListView(byID('list'), selection => this.select(selection));
    this.take(source);
    this.#listen();
    this.#scrollToSelection();
    if (source.refresh) this.#follow(source.refresh, source.version);
  }

  /** Shows a new plan. The selection is kept. */
  take(source) {
    const before = this.cluster;
    this.source = source;
    this.cluster = new Cluster(source);
    this.waiting = waitingItems(this.cluster);
    this.teams = largestTeams(this.cluster, this.teams);
    if (this.selection?.kind === 'waiting' && !this.waiting.some(item => item.key === this.selection.key)) {
      // The selected pods now wait for another reason, or no longer wait. Keep their workload selected if it exists.
      const [name] = this.selection.key.split(' ');
      const item = this.waiting.find(item => item.workload === name || item.pods.includes(name));
      const pod = this.cluster.pods.find(pod => pod.workload === name || pod.name === name);
      this.selection = item ? { kind: 'waiting', key: item.key } : pod ? { kind: 'work', name: pod.workload } : null;
    }
    if (this.selection?.kind === 'team' && !this.cluster.hasTeam(this.selection.name)) this.selection = null;
    const changes = before ? changesBetween(before, this.cluster) : [];
    if (changes.length) this.changes = changes;
    byID('title').textContent = source.title ?? '';
    byID('title').title = source.title ?? '';
    const time = clock(source.time);
    byID('when').textContent = time ? `Plan of ${time}` : '';
    document.title = source.title ? `Berth: ${source.title}` : 'Berth';
    this.draw();
  }

  select(selection) {
    this.selection = selection;
    // The map shows the selection. On a small screen, the list stays open for its own details.
    if (selection && this.view !== 'list') this.view = 'map';
    if (selection?.kind === 'cell') this.#bringIntoView(this.cluster.nodesByName.get(selection.node));
    // The list of trouble, or the map on a small screen, would hide the results.
    if (selection?.kind === 'search') {
      this.showsTrouble = false;
      if (window.innerWidth <= 760) this.view = 'list';
    }
    this.#writeAddress();
    const item = selection?.kind === 'waiting' && this.waiting.find(item => item.key === selection.key);
    if (item) byID('spoken').textContent = item.waitsForTurn ? turnSentences(item.turn).join(' ') : item.entry.message;
    this.draw();
    this.#scrollToSelection();
  }

  /** Opens or closes the list of what is wrong. While it is open, the map highlights the nodes in trouble. */
  showTrouble(isOpen) {
    this.showsTrouble = isOpen;
    if (isOpen) this.shown = null;
    if (isOpen && this.view !== 'list') this.view = 'map';
    this.select(null);
  }

  /** @param shown the `model` and `zone` whose nodes are drawn; null for all. */
  show(shown) {
    this.shown = shown;
    if (this.selection?.kind === 'shape') this.selection = null;
    this.draw();
  }

  draw() {
    this.colouredTeams = this.showsTeams ? this.teams : [];
    this.colours = new Palette(this.colouredTeams);
    byID('by-team').setAttribute('aria-pressed', String(this.showsTeams));
    this.#drawTrouble();
    this.marks = marksFor(this.selection, this.cluster, this.waiting, this.showsTrouble);
    drawHeadline(this, byID('headline'), byID('strip'));
    drawGains(this.cluster.plan, byID('gains'));
    drawPanels(this, byID('views'), byID('panel'));
    // The positions of captions depend on the width of the visible map.
    if (byID('map').offsetParent) {
      this.map.draw(this.cluster, this.marks, this.colours, this.shown, {
        show: shown => this.show(shown),
        clear: () => this.showTrouble(false),
        showTrouble: () => this.showTrouble(true),
      });
    }
    this.layout = this.map.layout ?? { named: false };
    this.list.draw(this);
  }

  #writeAddress() {
    const named = String(new URLSearchParams({ ...this.selection, ...(this.view === 'map' ? {} : { view: this.view }) }));
    history.replaceState(null, '', named ? `#${named}` : location.pathname + location.search);
  }

  #drawTrouble() {
    const text = troubleText(this.cluster.plan);
    if (!text) this.showsTrouble = false;
    const [line, list] = [byID('trouble-line'), byID('trouble')];
    Object.assign(line, { hidden: !text, textContent: text, title: text });
    line.setAttribute('aria-expanded', String(this.showsTrouble));
    list.hidden = !this.showsTrouble;
    // Drawing the same list again would drop the text that a user has selected to copy.
    if (this.troublePlan === this.cluster.plan) return;
    this.troublePlan = this.cluster.plan;
    refill(list, troubleSections(this.cluster, selection => this.select(selection)));
  }

  #scrollToSelection() {
    for (const shown of document.querySelectorAll('#note, .detail, .item[aria-expanded="true"]'))
      shown.scrollIntoView({ block: 'nearest' });
  }

  /** Makes sure that the node's GPUs are drawn: large clusters show them for one model and zone at a time. */
  #bringIntoView(node) {
    this.view = 'map';
    if (node && this.map.isAggregate) this.shown = { model: node.model, zone: node.zone ?? '' };
  }

  #listen() {
    const canvas = byID('canvas');
    const arrows = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
    canvas.addEventListener('click', event => {
      const hit = this.map.cellAt(event.offsetX, event.offsetY);
      if (hit?.kind === 'shape') this.show(hit);
      else this.select(hit);
    });
    canvas.addEventListener('keydown', event => {
      if (event.key === 'Enter' && this.selection?.kind === 'shape') this.show(this.selection);
      const direction = arrows[event.key];
      if (!direction) return;
      event.preventDefault();
      const next = this.map.neighbour(this.selection, direction);
      if (next) this.select(next);
    });
    const search = byID('search');
    search.addEventListener('input', () =>
      this.select(search.value.trim() ? { kind: 'search', text: search.value } : null),
    );
    search.addEventListener('keydown', event => {
      if (event.key === 'Enter') byID('list').querySelector('button.found')?.click();
    });
    document.addEventListener('keydown', event => {
      if (event.key === 'Escape') {
        search.value = '';
        if (this.selection) this.select(null);
        else if (this.showsTrouble) this.showTrouble(false);
        else this.show(null);
      } else if (event.key === '/' && document.activeElement !== search) {
        event.preventDefault();
        search.focus();
      }
    });
    let frame = null;
    window.addEventListener('resize', () => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(() => this.draw());
    });
    byID('trouble-line').addEventListener('click', () => this.showTrouble(!this.showsTrouble));
    byID('by-team').addEventListener('click', () => {
      this.showsTeams = !this.showsTeams;
      if (this.selection?.kind === 'team') this.select(null);
      else this.draw();
    });
    byID('theme').addEventListener('click', () => {
      switchTheme();
      this.draw();
    });
    for (const button of document.querySelectorAll('[data-show]')) {
      button.addEventListener('click', () => {
        this.view = button.dataset.show;
        this.#writeAddress();
        byID('panel').parentElement.scrollTop = 0;
        this.draw();
      });
    }
  }

  /** Requests the newest plan every few seconds. The server does not send an unchanged plan again. */
  async #follow({ url, seconds }, firstVersion) {
    const state = byID('live-state');
    let version = firstVersion;
    for (;;) {
      await new Promise(resolve => setTimeout(resolve, seconds * 1000));
      if (document.hidden) continue;
      try {
        const answer = await fetch(url, { headers: { 'If-None-Match': `"${version}"` }, cache: 'no-store' });
        if (answer.status !== 304) {
          if (!answer.ok) throw new Error(`the controller answered ${answer.status}`);
          const next = await answer.json();
          version = next.version;
          this.take(next);
        }
        state.textContent = 'Live';
        state.className = '';
      } catch (error) {
        state.textContent = 'No answer from the controller; this plan may be out of date';
        state.className = 'old';
      }
    }
  }
}

/** The selection in the address of a link: `#kind=waiting&key=ml/trainer`. */
function selectionFromAddress() {
  const { view, ...named } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  const isComplete = {
    work: named.name,
    team: named.name,
    waiting: named.key,
    cell: named.node,
    shape: named.model,
    search: named.text,
  }[named.kind];
  return isComplete ? { ...named, ...(named.kind === 'cell' ? { cell: Number(named.cell) || 0 } : {}) } : null;
}

/** Sentences about the differences between two plans. */
function changesBetween(before, after) {
  const changes = [];
  const waitedBefore = new Set(before.plan.pending.map(entry => `${entry.namespace}/${entry.pod}`));
  const waits = new Set(after.plan.pending.map(entry => `${entry.namespace}/${entry.pod}`));
  const tell = (pods, text) => {
    const byWorkload = new Map();
    for (const pod of pods) byWorkload.set(pod.workload, (byWorkload.get(pod.workload) ?? 0) + 1);
    for (const [workload, pods] of byWorkload) changes.push(text(workload, count(pods, 'pod')));
  };
  tell(
    after.pods.filter(pod => !pod.starts && before.podsByName.get(pod.name)?.starts !== false),
    (name, pods) => `${name}: ${pods} got a node`,
  );
  tell(
    before.pods.filter(pod => !pod.starts && !after.podsByName.has(pod.name)),
    (name, pods) => `${name}: ${pods} ended`,
  );
  const newlyWaiting = new Map();
  for (const pod of waits) {
    if (waitedBefore.has(pod)) continue;
    const name = `${pod.split('/')[0]}/${workloadName(lastPart(pod))}`;
    newlyWaiting.set(name, (newlyWaiting.get(name) ?? 0) + 1);
  }
  for (const [name, pods] of newlyWaiting)
    changes.push(`${name}: ${count(pods, 'pod')} now ${pods === 1 ? 'waits' : 'wait'}`);
  const added = after.nodes.filter(node => !before.nodesByName.has(node.name)).length;
  const removed = before.nodes.filter(node => !after.nodesByName.has(node.name)).length;
  if (added) changes.push(`${count(added, 'node')} joined`);
  if (removed) changes.push(`${count(removed, 'node')} left`);
  return changes;
}

window.berth = new Page(JSON.parse(byID('document').textContent));
