'use strict';
// Formats numbers and names, and creates page elements. Text from the cluster only becomes text nodes, never markup.

const number = value => Math.round(value).toLocaleString('en-US');
const count = (value, noun) => `${number(value)} ${noun}${Math.round(value) === 1 ? '' : 's'}`;
const dollars = value => `$${value.toLocaleString('en-US', { minimumFractionDigits: 2, maximumFractionDigits: 2 })}`;
/** Whether the controller only shows its plans. */
const isDryRun = () => document.getElementById('dry-run') != null;
const lastPart = name => name.slice(name.lastIndexOf('/') + 1);

/** Turns `TooManyPods` into "Too many pods". */
const inWords = code => code.replace(/([a-z])([A-Z])/g, (_, end, start) => `${end} ${start.toLowerCase()}`);

/** As `berth queue` prints durations: `5m`, `3h`, `2d`. */
function duration(seconds) {
  const [unit, letter] = seconds < 7200 ? [60, 'm'] : seconds < 172800 ? [3600, 'h'] : [86400, 'd'];
  return `${number(Math.floor(seconds / unit))}${letter}`;
}

/** A map from each key to its items, in their order. */
function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

/** Creates an element with attributes, listeners (`onclick`) and children. Null children are skipped. */
function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) made.addEventListener(name.slice(2), value);
    else if (name === 'style') made.style.cssText = value;
    else if (value != null) made.setAttribute(name, value);
  }
  made.append(...children.flat(3).filter(child => child != null));
  return made;
}

/** Replaces the children. The focus stays on the element with the same `data-key`. */
function refill(container, children) {
  const focused = container.contains(document.activeElement) && document.activeElement.dataset.key;
  container.replaceChildren(...children.filter(Boolean));
  if (!focused) return;
  [...container.querySelectorAll('[data-key]')].find(made => made.dataset.key === focused)?.focus({ preventScroll: true });
}

/** A small copy of a mark, such as `reserved` or `broken`. */
const sample = mark => element('i', { class: `sample ${mark}` });

/** Names up to this length are not shortened. */
const WHOLE_NAME = 16;

/** Shortens long names to the part that differs, with as many words before it as fit. */
function distinctParts(names) {
  const longest = parts => parts.reduce((length, part) => Math.max(length, part.length), 0);
  if (names.length < 2 || longest(names) <= WHOLE_NAME) return names.slice();
  const shortest = names.reduce((length, name) => Math.min(length, name.length), Infinity);
  const [first] = names;
  const isWord = index => /[0-9a-z]/i.test(first[index] ?? '');
  let start = 0;
  while (start < shortest && names.every(name => name[start] === first[start])) start++;
  let end = 0;
  while (end < shortest - start && names.every(name => name.at(-1 - end) === first.at(-1 - end))) end++;
  // Only whole words are removed, not equal beginnings of words or numbers.
  while (start > 0 && isWord(start - 1)) start--;
  while (end > 0 && isWord(first.length - end)) end--;
  for (let wider = start; wider > 0; ) {
    while (wider > 0 && !isWord(wider - 1)) wider--;
    while (wider > 0 && isWord(wider - 1)) wider--;
    if (longest(names) - wider - end > WHOLE_NAME) break;
    start = wider;
  }
  const parts = names.map(name => (name.slice(start, name.length - end) || name).replace(/0{4,}/g, '…'));
  if (longest(parts) <= WHOLE_NAME) return parts;
  const short = parts.map(part => (part.length > WHOLE_NAME ? `${part.slice(0, 7)}…${part.slice(-6)}` : part));
  return new Set(short).size === new Set(parts).size ? short : parts;
}

/** The characters of the suffixes that Kubernetes generates: without vowels and what looks like them. */
const GENERATED = '[bcdfghjklmnpqrstvwxz2456789]';
const SUFFIXES = new RegExp(`(-[0-9a-f]{8,10}-[a-z0-9]{5}|(-${GENERATED}{8,10})?-${GENERATED}{5})$`);

/** The workload's name, from the name of a pod: without the ordinal and the suffixes of a ReplicaSet or a Job. */
function workloadName(pod) {
  return pod.replace(SUFFIXES, '').replace(/-[0-9]+$/, '') || pod;
}

/** Turns `NVIDIA-H100-80GB-HBM3` into "H100 80GB". */
function modelName(product, resource) {
  if (!product) return lastPart(resource);
  const words = product
    .replace(/-MIG-.*/, '')
    .split(/[- ]+/)
    .filter(word => !/^(NVIDIA|Tesla|GeForce|AMD|Instinct|Intel|SHARED|SXM\d*|PCIE?|HBM\w*|OAM|NVL)$/i.test(word));
  return words.join(' ') || product;
}

function clock(seconds) {
  if (!seconds) return null;
  const time = new Date(seconds * 1000);
  const date = time.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', year: 'numeric', timeZone: 'UTC' });
  return `${date}, ${time.toISOString().slice(11, 16)} UTC`;
}
