// Line charts, the leadership history and the log view.

import { MINUTES } from './model.js';
import { svg, roleLabel } from './ring.js';

const WINDOW_MILLIS = MINUTES * 60_000;

export const element = (name, attributes = {}, ...children) => {
  const created = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) created.setAttribute(key, value === true ? '' : value);
  }
  created.append(...children);
  return created;
};

const integerFormat = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
export const number = value => integerFormat.format(value);
export const short = value => {
  if (value >= 1e6) return `${(value / 1e6).toFixed(value < 1e7 ? 1 : 0)} M`;
  if (value >= 10_000) return `${(value / 1000).toFixed(value < 1e5 ? 1 : 0)} k`;
  return number(value);
};

/** Returns the points that fall within the time window of the charts. */
export const inWindow = points => points.filter(point => point.at > Date.now() - WINDOW_MILLIS);

/** Draws a line chart scaled to its highest point. Each point is {at, value} and must be within the time window. */
export function curve(points, { height = 110, secondary = false, label }) {
  const now = Date.now();
  const top = Math.max(1e-9, ...points.map(point => point.value)) * 1.08;
  const x = at => ((at - now + WINDOW_MILLIS) / WINDOW_MILLIS) * 600;
  const y = value => height - 1 - (value / top) * (height - 6);
  const root = svg('svg', { class: `curve${secondary ? ' secondary' : ''}`, viewBox: `0 0 600 ${height}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': label });
  root.style.height = `${height}px`;
  root.append(svg('line', { class: 'baseline', x1: 0, x2: 600, y1: height - .5, y2: height - .5 }));
  if (points.length > 1) {
    const line = points.map(point => `${x(point.at).toFixed(1)} ${y(point.value).toFixed(1)}`).join('L');
    root.append(
      svg('path', { class: 'area', d: `M${x(points[0].at).toFixed(1)} ${height}L${line}L${x(points.at(-1).at).toFixed(1)} ${height}Z` }),
      svg('path', { class: 'line', d: `M${line}` }));
  }
  return root;
}

/** Draws each node's roles over the time window. */
export function lanes(group, width) {
  const ids = [...group.nodes.keys()];
  const left = 34;
  const rowHeight = 30;
  const height = ids.length * rowHeight + 22;
  const now = Date.now();
  const x = at => left + Math.max(0, (at - now + WINDOW_MILLIS) / WINDOW_MILLIS) * (width - left);
  const won = group.elections.list.filter(election => election.leader && election.wonAt > now - WINDOW_MILLIS);
  const label = `Leadership history. ${won.length === 0 ? 'No leader was elected in the last 3 minutes.' : won.map(election => `Term ${election.term}: ${election.leader}`).join(', ')}`;
  const root = svg('svg', { class: 'lanes', viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': label });
  root.append(svg('defs', {}, svg('pattern', { id: 'hatch', width: 6, height: 6, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' },
    svg('line', { class: 'hatch', x1: 0, y1: 0, x2: 0, y2: 6, 'stroke-width': 1.2 }))));
  for (let minute = 0; minute <= MINUTES; minute++) {
    const at = x(now - minute * 60_000);
    root.append(svg('line', { class: 'tick', x1: at, x2: at, y1: 0, y2: height - 18 }));
    const mark = svg('text', { class: 'muted', x: at, y: height - 4, 'text-anchor': minute === 0 ? 'end' : minute === MINUTES ? 'start' : 'middle' });
    mark.textContent = minute === 0 ? 'now' : `${minute} min ago`;
    root.append(mark);
  }
  ids.forEach((id, row) => {
    const node = group.nodes.get(id);
    const y = row * rowHeight + 4;
    const name = svg('text', { x: 0, y: y + 15 });
    name.textContent = id.slice(0, 4);
    root.append(name, svg('rect', { class: 'base', x: left, y, width: width - left, height: 20, rx: 5 }));
    const bar = (period, kind, title) => {
      const [from, to] = [x(period.from), x(period.to || now)];
      if (to <= left) return;
      const rect = svg('rect', { class: kind, x: from, y, width: Math.max(kind.includes('candidate') ? 3 : 1, to - from), height: 20, rx: 3 });
      const tooltip = svg('title');
      tooltip.textContent = title;
      rect.append(tooltip);
      root.append(rect);
    };
    for (const outage of node.outages) bar(outage, 'unresponsive', `${id} was unresponsive`);
    for (const period of node.periods) bar(period, period.role, `${id}: ${roleLabel(period.role)}, term ${period.term}`);
    for (const period of node.periods.filter(period => period.role === 'leader' && x(period.to || now) > left + 14)) {
      const text = svg('text', { class: 'term-label', x: Math.min(x(period.from) + 5, width - 30), y: y + 14 });
      text.style.fill = 'var(--surface)';
      const wide = x(period.to || now) - x(period.from);
      if (wide > 30) {
        text.textContent = `t${period.term}`;
        root.append(text);
      }
    }
  });
  return root;
}

const STEPS = [1, 10, 100, 1000, 10_000, 100_000];

/** Shows the end of each node's log. */
export class Logs {
  #root;
  #description;
  #step = 1;

  constructor(root, description) {
    this.#root = root;
    this.#description = description;
  }

  show(group, rate) {
    const cells = this.#root.clientWidth > 700 ? 32 : 14;
    this.#rescale(rate, cells);
    const step = this.#step;
    const end = Math.max(cells * step, Math.ceil(group.last / step) * step);
    const first = end - cells * step;
    const rows = [...group.nodes.values()].map(node => row(node, node.termEnds.length ? node : (group.leader ?? node), first, cells, step));
    rows.push(axis(group, first, end));
    this.#root.replaceChildren(...rows);
    const each = step === 1 ? 'Each block is one entry' : `Each block is ${number(step)} entries`;
    const description = `The end of each node's log. ${each}; a bold edge marks the start of a term.`;
    if (this.#description.textContent !== description) this.#description.textContent = description;
  }

  /** Chooses the entries per block so that a block stays visible for 6 s. Zooms in only with a margin, to avoid flicker. */
  #rescale(rate, cells) {
    const fits = STEPS.find(step => (rate * 6) / step <= cells) ?? STEPS.at(-1);
    if (fits > this.#step || (rate * 12) / fits <= cells) this.#step = fits;
  }
}

function row(node, termSource, first, cells, step) {
  const status = node.status;
  const track = element('div', { class: 'track', role: 'img', 'aria-label': status
    ? `Node ${node.id}: last index ${number(status.last)}, durable index ${number(status.durable)}, commit index ${number(status.commit)}`
    : `Node ${node.id}: no data` });
  for (let i = 0; i < cells; i++) {
    const index = first + (i + 1) * step;
    const blockStart = index - step + 1;
    const created = element('i', { class: `cell ${stateOf(status, blockStart, index)}` });
    const term = status && blockStart <= status.last ? termSource.termAt(Math.min(index, status.last)) : 0;
    if (term && blockStart > 1 && term !== termSource.termAt(blockStart - 1)) {
      created.classList.add('newterm');
      created.title = `term ${term}`;
    }
    track.append(created);
  }
  return element('div', { class: `row ${node.responsive ? '' : 'unresponsive'}` },
    element('div', { class: 'node-label' }, node.id, element('span', {}, roleLabel(node.role))), track);
}

function stateOf(status, blockStart, index) {
  if (!status || blockStart > status.last) return 'absent';
  if (index <= status.commit || (blockStart <= status.commit && status.commit === status.last)) return 'committed';
  return blockStart <= status.durable ? 'durable' : 'present';
}

function axis(group, first, end) {
  const at = index => `${Math.min(100, Math.max(0, ((index - first) / (end - first)) * 100))}%`;
  const commit = group.commit;
  const left = element('span', {}, number(first + 1));
  const right = element('span', {}, number(end));
  right.style.right = '0';
  const mark = element('span', { class: `commit${commit - first < (end - first) / 3 ? ' left' : ''}` }, `commit ${number(commit)}`);
  mark.style.left = at(commit);
  return element('div', { class: 'row' }, element('div', { class: 'node-label' }), element('div', { class: 'axis', 'aria-hidden': 'true' }, left, right, mark));
}
