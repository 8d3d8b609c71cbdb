import { Actions } from './actions.js';
import { Feed } from './feed.js';
import { Group, Node } from './model.js';
import { Ring, roleLabel } from './ring.js';
import { Logs, curve, element, inWindow, lanes, number, short } from './charts.js';

const $ = id => document.getElementById(id);
const CHART_INTERVAL_MILLIS = 1000;
const GROUP_MISSING_TIMEOUT_MILLIS = 8000;
const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit' });

const group = new Group();
const ring = new Ring($('ring'));
const logs = new Logs($('logs'), $('log-description'));
const summaries = new Map(); // Group summaries by node id.
const connections = new Map(); // Transport description by node id.
const feeds = [];
let selectedGroup = new URLSearchParams(location.search).get('group') ?? localStorage.getItem('uitto-cluster-group') ?? '';
let changed = true;
let missingSince = 0;

// Updates from the nodes

/** Fetches the addresses of the nodes, retrying until the server of this page responds. */
async function fetchNodes() {
  for (;;) {
    try {
      return await (await fetch('nodes')).json();
    } catch {
      await new Promise(resolve => setTimeout(resolve, 1000));
    }
  }
}

async function start() {
  const { nodes, hasActions } = await fetchNodes();
  for (const { id, url } of nodes) {
    group.nodes.set(id, new Node(id, url));
    const feed = new Feed(id, url);
    feed.addEventListener('update', ({ detail }) => onUpdate(id, detail));
    feed.addEventListener('reachability', () => onReachability(feed));
    feeds.push(feed);
  }
  if (selectedGroup) selectGroup(selectedGroup, false);
  ring.place([...group.nodes.keys()]);
  for (const feed of feeds) feed.watch(selectedGroup);
  if (hasActions) new Actions(group);
}

function onUpdate(id, update) {
  if (update.placement) showPlacement(update.placement);
  if (update.connections) {
    connections.set(id, update.connections);
    setText($('connections'), `Transport: ${[...new Set(connections.values())].join('; ')}.`);
  }
  if (update.groups) {
    summaries.set(id, update.groups);
    showGroupOptions();
    selectDefaultGroup();
  }
  if (update.group !== group.name) return;
  const node = group.nodes.get(id);
  node.apply(update, group.elections);
  if (update.messages) ring.send(id, update.messages, group);
  changed = true;
}

function onReachability(feed) {
  group.nodes.get(feed.id).setResponsive(feed.responsive);
  if (!feed.responsive) summaries.delete(feed.id);
  changed = true;
}

function selectGroup(name, watch = true) {
  selectedGroup = name;
  group.reset(name);
  localStorage.setItem('uitto-cluster-group', name);
  if (watch) for (const feed of feeds) feed.watch(name);
  showGroupOptions();
  changed = true;
}

/** Selects the group with the highest commit index if none is selected, or if the selected summary no longer exists. */
function selectDefaultGroup() {
  const all = allGroups();
  if (all.length === 0 || all.some(summary => summary.name === group.name)) {
    missingSince = 0;
    return;
  }
  missingSince ||= Date.now();
  const log = all.find(summary => summary.types?.some(type => type.group === group.name));
  if (log) {
    selectGroup(log.name);
  } else if (!group.name || Date.now() - missingSince > GROUP_MISSING_TIMEOUT_MILLIS) {
    selectGroup(all.reduce((best, summary) => (summary.commit > best.commit ? summary : best)).name);
  }
}

$('group').addEventListener('change', event => selectGroup(event.target.value));

// Rendering: nodes, logs and status on every change, the rest once a second

function renderChanges() {
  if (changed && !document.hidden) {
    changed = false;
    ring.show(group);
    logs.show(group, rate());
    showStatus();
  }
  requestAnimationFrame(() => setTimeout(renderChanges, 80));
}

function renderCharts() {
  if (!document.hidden) {
    changed = true; // A broken link is detected by a timeout, not by an update.
    selectDefaultGroup();
    showElections();
    $('timeline').replaceChildren(lanes(group, Math.max(320, $('timeline').clientWidth)));
    showRate();
    showPeers();
    showDetails();
    showGroups();
  }
}

const rate = () => group.rates.slice(-3).reduce((sum, point, i, all) => sum + point.rate / all.length, 0);

function showStatus() {
  const nodes = [...group.nodes.values()];
  const responsive = nodes.filter(node => node.responsive).length;
  const leader = group.leader;
  const leadership = leader ? `${leader.id} is leader in term ${leader.status.term}` : 'no leader';
  $('status').dataset.state = group.health;
  setText($('status-text'), `${leadership} · ${responsive} of ${nodes.length} nodes up`);
  document.title = `${leader ? leader.id : 'no leader'} · Uitto cluster`;
  showSummary(leader, responsive, nodes.length);
}

/** Describes the state of the group in a sentence or two, which screen readers announce. */
function showSummary(leader, responsive, total) {
  const down = [...group.nodes.values()].filter(node => !node.responsive).map(node => node.id);
  const quorum = Math.floor(total / 2) + 1;
  const outage = down.length === 0 ? '' : ` ${down.length === 1 ? `Node ${down[0]} is` : `Nodes ${joinWithAnd(down)} are`} unresponsive.`;
  let summary;
  if (leader) {
    const voters = [...(group.elections.list.find(election => election.term === leader.status.term)?.votes ?? [])]
      .filter(([, candidate]) => candidate === leader.id).map(([voter]) => voter).sort();
    const electedBy = voters.length > 0 ? `, elected by ${joinWithAnd(voters)}` : '';
    const remaining = responsive >= quorum ? ` ${responsive} of ${total} nodes still form a quorum.` : '';
    summary = `Node ${leader.id} is the leader in term ${leader.status.term}${electedBy}.${outage ? outage + remaining : ' All nodes are up.'}`;
  } else if (responsive < quorum) {
    summary = `There is no leader.${outage} The group is unavailable until ${quorum} of ${total} nodes are up. No committed entry is lost.`;
  } else {
    summary = `There is no leader.${outage} Waiting for an election.`;
  }
  setText($('summary'), summary);
}

const joinWithAnd = list => (list.length < 2 ? list.join('') : `${list.slice(0, -1).join(', ')} and ${list.at(-1)}`);

function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

function showElections() {
  const list = group.elections.list.slice(0, 20).map(({ term, at, votes, leader, wonAt }) => {
    const voteTexts = [...votes].sort().map(([voter, candidate]) => (voter === candidate ? `${voter} for itself` : `${voter} for ${candidate}`));
    const result = leader ? `${leader} elected leader` : 'no leader elected';
    return element('li', {},
      element('span', { class: 'term' }, `term ${term}`),
      element('div', {}, result, element('div', { class: 'votes' }, voteTexts.length ? `votes: ${voteTexts.join(', ')}` : 'no votes recorded')),
      element('time', { datetime: new Date(wonAt ?? at).toISOString() }, clock.format(wonAt ?? at)));
  });
  $('elections').replaceChildren(...(list.length ? list : [element('li', { class: 'empty' }, 'No elections recorded.')]));
}

function showRate() {
  const points = inWindow(group.rates.map(point => ({ at: point.at, value: point.rate })));
  setText($('rate-now'), short(rate()));
  const peak = Math.max(0, ...points.map(point => point.value));
  $('rate').replaceChildren(
    curve(points, { label: `Committed entries per second over the last 3 minutes, peak ${number(peak)}` }),
    element('div', { class: 'range' }, element('span', {}, '3 min ago'), element('span', { id: 'rate-peak' }, `peak ${short(peak)}/s`), element('span', {}, 'now')));
}

function showPeers() {
  const leader = group.leader;
  const peers = leader?.status.peers ?? [];
  $('peers').replaceChildren(...(peers.length ? peers.map(peer => peerCard(leader, peer)) : [element('p', { class: 'empty' }, leader ? 'No followers.' : 'No leader.')]));
}

const REPLICATION_MODES = { probe: 'probing for the last matching entry', replicate: 'replicating', snapshot: 'fetching a snapshot' };
const VOTING_STATUSES = { counts: '', restarted: ', restarted', newcomer: ', rejoining (non-voting)', forgetful: ', has lost acknowledged data' };

function peerCard(leader, peer) {
  // A new leader's match index is 0 until the peer replies. Such samples would show as spikes of the whole log's length.
  const samples = leader.samples.filter(sample => sample.peers[peer.id]?.[0] > 0);
  const lags = samples.map(sample => ({ at: sample.at, value: sample.peers[peer.id][1] }));
  const rates = samples.slice(1).map((sample, i) => ({
    at: sample.at,
    value: Math.max(0, sample.peers[peer.id][0] - samples[i].peers[peer.id][0]) / Math.max(.2, (sample.at - samples[i].at) / 1000),
  }));
  const latencies = (leader.latency.get(peer.id) ?? []).map(({ at, stored, heartbeat }) => ({ at, value: (stored ?? heartbeat) / 1000 }));
  const millis = latencies.at(-1)?.value;
  const figure = (title, value, unit, points) => element('div', {},
    element('dt', {}, title), element('dd', {}, element('b', {}, value), element('span', {}, ` ${unit}`),
      curve(inWindow(points), { height: 30, secondary: true, label: `${title} of ${peer.id} over the last 3 minutes: now ${value} ${unit}` })));
  const lag = group.lagOf(peer);
  const state = group.nodes.get(peer.id)?.responsive === false ? 'unresponsive' : REPLICATION_MODES[peer.mode];
  return element('div', { class: 'peer', 'data-peer': peer.id },
    element('h3', {}, peer.id, element('span', {}, `${state}${VOTING_STATUSES[peer.standing]}`)),
    element('dl', {},
      figure('Lag', lag ? `${lag.isEstimate ? '~' : ''}${short(lag.entries)}` : '–', lag?.entries === 1 ? 'entry' : 'entries', lags),
      figure('Latency', millis === undefined ? '–' : millis.toFixed(millis < 10 ? 1 : 0), 'ms', latencies),
      figure('Throughput', short(peer.match > 0 ? rates.at(-1)?.value ?? 0 : 0), '/s', rates)));
}

const QUIESCENT_HINT = 'This group is idle and sends no heartbeats until it is used again. The nodes monitor each other once for all quiescent groups.';

function showDetails() {
  const head = ['Node', 'Role', 'Term', 'Voted for', 'Leader', 'Entries', 'On disk', 'Committed', 'Applied', 'Snapshot', 'Disk'];
  const numeric = new Set(['Term', 'On disk', 'Committed', 'Applied', 'Snapshot']);
  const rows = [];
  for (const node of group.nodes.values()) {
    const s = node.status ?? {};
    const value = known => known ?? '–';
    const count = known => (known === undefined ? '–' : number(known));
    const disk = s.writes === undefined ? '–' : s.writes === 0 ? 'idle' : `${s.writes} ${s.writes === 1 ? 'write' : 'writes'}, ${s.writingMillis} ms`;
    const values = [value(s.term), value(s.votedFor), value(s.leader), s.last === undefined ? '–' : `${number(s.first)} – ${number(s.last)}`,
      count(s.durable), count(s.commit), count(s.applied), s.snapshot ? number(s.snapshot) : '–', disk];
    rows.push(element('tr', {},
      element('th', { scope: 'row' }, node.id),
      element('td', {}, element('span', { class: 'role-badge', 'data-role': node.role }, roleLabel(node.role)),
        ...(s.quiescent ? [element('span', { title: QUIESCENT_HINT }, ' quiescent')] : [])),
      ...values.map((text, i) => element('td', { class: numeric.has(head[i + 2]) ? 'number' : '' }, String(text)))));
    if (s.trouble) rows.push(element('tr', { class: 'error' }, element('td', { colspan: head.length }, s.trouble)));
  }
  $('details').replaceChildren(
    element('thead', {}, element('tr', {}, ...head.map(title => element('th', { scope: 'col', class: numeric.has(title) ? 'number' : '' }, title)))),
    element('tbody', {}, ...rows));
}

/** Returns the groups of all nodes, preferring the summary with the highest term, and then the leader's. */
function allGroups() {
  const all = new Map();
  for (const list of summaries.values()) {
    for (const summary of list) {
      const known = all.get(summary.name);
      if (!known || summary.term > known.term || (summary.term === known.term && summary.role === 'leader')) all.set(summary.name, summary);
    }
  }
  return [...all.values()].sort((a, b) => a.name.localeCompare(b.name));
}

let renderedOptions = '';
function showGroupOptions() {
  const names = allGroups().map(summary => summary.name);
  const key = JSON.stringify([names, group.name]);
  if (key === renderedOptions) return;
  renderedOptions = key;
  if (group.name && !names.includes(group.name)) names.unshift(group.name);
  $('group').replaceChildren(...names.map(name => element('option', { value: name, selected: name === group.name }, name)));
}

function showPlacement({ state, reason, coordinator, nodes: known, decisions }) {
  setText($('placement-state'), `Automatic balancing is ${state}. ${reason} The coordinator is node ${coordinator}.`);
  const head = element('tr', {}, ...['Node', 'Address', 'Zone', 'State'].map(title => element('th', { scope: 'col' }, title)));
  const rows = known.map(node => element('tr', {},
    ...[node.id, node.address, node.zone ?? '–', node.responsive ? 'up' : 'silent'].map(text => element('td', {}, text))));
  $('placement-nodes').replaceChildren(element('thead', {}, head), element('tbody', {}, ...rows));
  $('decisions').replaceChildren(...decisions.map(({ at, text }) => element('li', {}, `${new Date(at).toLocaleString()}: ${text}`)).reverse());
}

/** Shows a type below its shared log, with the nodes that do not run it. */
function typeRow(log, name) {
  const notes = [...summaries].flatMap(([node, groups]) => (groups.find(summary => summary.name === log)?.types ?? [])
    .filter(type => type.group === name && type.state !== 'running')
    .map(type => `${node}: ${type.problem ?? type.state}`));
  return element('tr', {}, element('td', { class: 'part' }, name), element('td', { colspan: 4, class: 'part-notes' }, notes.join(' ')));
}

function showGroups() {
  const focused = document.activeElement?.dataset?.group;
  const head = element('thead', {}, element('tr', {},
    ...['Group', 'Leader', 'Members', 'Term', 'Committed'].map((title, i) => element('th', { scope: 'col', class: i > 2 ? 'number' : '' }, title))));
  const rows = allGroups().flatMap(summary => {
    const button = element('button', { class: 'as-link', type: 'button', 'data-group': summary.name }, summary.name);
    button.addEventListener('click', () => { selectGroup(summary.name); scrollTo({ top: 0 }); });
    return [element('tr', { 'aria-current': String(summary.name === group.name) },
      element('td', {}, button), element('td', {}, summary.leader ?? 'none'), element('td', {}, summary.members ?? '–'),
      element('td', { class: 'number' }, number(summary.term)), element('td', { class: 'number' }, number(summary.commit))),
    ...(summary.types ?? []).map(type => typeRow(summary.name, type.group))];
  });
  $('groups').replaceChildren(head, element('tbody', {}, ...rows));
  if (focused) $('groups').querySelector(`[data-group="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
}

// Theme

const applyTheme = theme => {
  if (theme) document.documentElement.dataset.theme = theme;
};
applyTheme(localStorage.getItem('uitto-theme'));
$('theme').addEventListener('click', () => {
  const chosen = document.documentElement.dataset.theme;
  const isDark = chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  const next = isDark ? 'light' : 'dark';
  localStorage.setItem('uitto-theme', next);
  applyTheme(next);
});

await start();
renderChanges();
renderCharts();
setInterval(renderCharts, CHART_INTERVAL_MILLIS);
