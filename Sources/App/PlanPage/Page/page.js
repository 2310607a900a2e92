// The page. It keeps one state and redraws it after each change. It only sends requests to its own server.

const byID = id => document.getElementById(id);

class Page {
  constructor(source) {
    this.selection = selectionFromAddress();
    this.shown = null;
    this.changes = [];
    this.map = new MapView(byID('map'), byID('canvas'), byID('spoken'));
    this.list = new ListView(byID('list'), selection => this.select(selection));
    this.take(source);
    this.#listen();
    if (source.refresh) this.#follow(source.refresh, source.version);
  }

  /** Shows a new plan. The selection is kept. */
  take(source) {
    const before = this.cluster;
    this.cluster = new Cluster(source);
    this.waiting = waitingItems(this.cluster);
    if (this.selection?.kind === 'waiting' && !this.waiting.some(item => item.key === this.selection.key)) {
      // The selected pods now wait for another reason, or no longer wait. Keep their workload selected if it exists.
      const [name] = this.selection.key.split(' ');
      const item = this.waiting.find(item => item.workload === name);
      const hasNode = this.cluster.pods.some(pod => pod.workload === name);
      this.selection = item ? { kind: 'waiting', key: item.key } : hasNode ? { kind: 'work', name } : null;
    }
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
    history.replaceState(
      null,
      '',
      selection ? `#${new URLSearchParams(selection)}` : location.pathname + location.search,
    );
    if (selection?.kind === 'cell') this.#bringIntoView(this.cluster.nodesByName.get(selection.node));
    if (selection?.kind === 'waiting')
      byID('spoken').textContent = this.waiting.find(item => item.key === selection.key)?.entry.message ?? '';
    this.draw();
  }

  /** @param shown the `model` and `zone` whose nodes are drawn; null for all. */
  show(shown) {
    this.shown = shown;
    if (this.selection?.kind === 'shape') this.selection = null;
    this.draw();
  }

  draw() {
    this.colours = new Palette();
    this.marks = marksFor(this.selection, this.cluster, this.waiting);
    drawWarnings(this.cluster.plan, byID('warnings'));
    drawBroken(this.cluster, byID('broken'), selection => this.select(selection));
    drawHeadline(this.cluster, byID('headline'), byID('strip'));
    // The positions of captions depend on the width of the visible map.
    if (byID('map').offsetParent) {
      this.map.draw(
        this.cluster,
        this.marks,
        this.shown,
        shown => this.show(shown),
        () => this.select(null),
      );
    }
    this.layout = this.map.layout ?? { named: false };
    this.list.draw(this);
  }

  /** Makes sure that the node's GPUs are drawn: large clusters show them for one model and zone at a time. */
  #bringIntoView(node) {
    if (window.innerWidth <= 760) showView('map');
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
    byID('theme').addEventListener('click', () => {
      setTheme(document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
      keepTheme(document.documentElement.dataset.theme);
      this.draw();
    });
    for (const button of document.querySelectorAll('[data-show]')) {
      button.addEventListener('click', () => {
        showView(button.dataset.show);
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
  const named = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  const isComplete = { work: named.name, waiting: named.key, cell: named.node, shape: named.model, search: named.text }[
    named.kind
  ];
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

function setTheme(theme) {
  document.documentElement.dataset.theme = theme;
  byID('theme').textContent = theme === 'dark' ? 'Light' : 'Dark';
}

/** The theme that the user chose; null if there is none or the browser does not store it. */
function keptTheme() {
  try {
    return localStorage.getItem('berth-theme');
  } catch {
    return null;
  }
}

function keepTheme(theme) {
  try {
    localStorage.setItem('berth-theme', theme);
  } catch {
    // Not stored: the choice applies until the page is closed.
  }
}

/** Small screens show either the map or the list. */
function showView(view) {
  document.documentElement.dataset.view = view;
  for (const button of document.querySelectorAll('[data-show]'))
    button.setAttribute('aria-pressed', String(button.dataset.show === view));
}

setTheme(keptTheme() ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'));
window.berth = new Page(JSON.parse(byID('document').textContent));
