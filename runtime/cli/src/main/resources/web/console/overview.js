// The first page: whether all is well, and otherwise what to do.
import {command} from './commands.js';
import {badge, card, duration, element, entityLink, link, muted, number, plural, table, typeLink} from './elements.js';
import {isReady} from './views.js';

const SHOWN_DETAILS = 4;
const SHOWN_GROUPS = 12;
const PAGES = {'parked-message': 'messages', 'delayed-message': 'messages', 'failed-view': 'views'};

/** Returns the severity, the text of the badge and the heading. */
export function verdictOf({findings, groups, nodes}, isStale) {
  const lostCount = groups.filter(group => !group.leader && !group.has_majority).length;
  if (isStale) return {severity: 'warning', text: 'Unknown', title: 'The state of the cluster is unknown'};
  if (!nodes.some(node => node.up)) return {severity: 'problem', text: 'Unknown', title: 'No node responds'};
  if (lostCount > 0) return {severity: 'problem', text: 'Outage', title: `Outage: no majority in ${lostCount} of ${plural(groups.length, 'group')}`};
  for (const severity of ['problem', 'warning']) {
    const count = findings.filter(finding => finding.severity === severity).length;
    if (count > 0) return {severity, text: plural(count, severity), title: `${plural(count, severity)} ${count === 1 ? 'needs' : 'need'} attention`};
  }
  return {severity: 'good', text: 'Healthy', title: 'All is well'};
}

export function overviewPage(cluster, isStale) {
  const {severity, title} = verdictOf(cluster, isStale);
  return [
    element(`div.verdict.${severity}`, element('h1', title), muted(`Connected by ${cluster.connections}`)),
    tiles(cluster),
    element('div.findings', cluster.findings.map(each => finding(each, cluster))),
    card('Nodes', table(['Node', 'Status', 'Address', 'Uitto', '#Replicas', '#Leaders', '#Lag in entries', '#Logs and snapshots'], cluster.nodes.map(node => [
      element('strong', node.id ?? 'unknown'), node.up ? badge('good', 'Up') : badge('problem', 'Unreachable'), node.address,
      node.release ?? '–', ...[node.replicas, node.leaders, node.lag].map(value => number(node.up ? value : null)), node.up ? node.stored : '–']))),
    cluster.groups.length > 0 && card('Groups', shortened(cluster.groups.toSorted(unhealthyFirst), SHOWN_GROUPS, groupTable)),
  ];
}

const unhealthyFirst = (a, b) => b.problems.length - a.problems.length
  || (a.type ?? '').localeCompare(b.type ?? '') || a.name.localeCompare(b.name, 'en', {numeric: true});

function groupTable(groups) {
  return table(['Group', 'Status', 'Leader', 'Voters', '#Entries per second', '#Lag in entries'], groups.flatMap(group => [[
    group.type ? [typeLink(group.type), ' ', muted(group.name)] : group.name,
    group.problems.length ? badge(group.leader ? 'warning' : 'problem', group.problems.join(', ')) : health(group),
    group.leader ?? '–', group.voters?.join(', '), number(group.writes), number(group.lag)],
  ...group.types.map(type => typeRow(type, group))]));
}

/** A former group has only the events from before a move of its type. */
const health = ({is_former: isFormer}) => isFormer ? badge('note', 'Moved away') : badge('good', 'Available');

/** Shows a type below its shared log, whose leader and figures it has. */
function typeRow(type, log) {
  const {name, is_served: isServed, notes} = type;
  const status = notes ? badge(isServed ? 'warning' : 'problem', notes) : log.leader ? health(type) : badge('problem', 'no leader');
  return [element('span.part', typeLink(name)), status, '', '', '', ''];
}

function tiles({nodes, groups, views, backup, findings, failed_count: failedCount}) {
  const isKnown = groups.length > 0;
  const tile = (label, value, isBad) => element(isBad ? 'div.card.bad' : 'div.card', element('dt', label), element('dd.number', isKnown || isBad ? value : '–'));
  const share = (label, all, isGood) => tile(label, all.length ? `${all.filter(isGood).length} of ${all.length}` : 'None', !all.every(isGood));
  const backupAge = backup && (backup.age_ms === null ? 'None yet' : `${duration(backup.age_ms)} ago`);
  return element('dl.tiles',
    share('Nodes up', nodes, node => node.up),
    share('Groups with a leader', groups, group => group.leader),
    tile('Failed entities', number(failedCount), failedCount > 0),
    share('Views ready', views, isReady),
    tile('Continuous backup', backupAge ?? (nodes.every(node => node.up) ? 'Off' : 'Unknown'), findings.some(({kind}) => kind.startsWith('backup'))));
}

/** Returns the lines of a finding, and how many there are in total. An entity or a view gets one line, not one for each replica. */
function linesOf({kind, details, count}, {failed, failed_count: failedCount, views}) {
  if (kind === 'failed-entity') return [failed.map(({type, id, error}) => [`${type} `, entityLink(type, id), `: ${error}`]), failedCount];
  if (kind !== 'failed-view') return [details, count];
  const lines = views.filter(view => view.problem).map(view => `${view.name} of ${view.type} ${view.problem}.`);
  return [lines, lines.length];
}

function finding(found, cluster) {
  const {kind, severity, title, remedy, command: words} = found;
  const [lines, total] = linesOf(found, cluster);
  const all = total > lines.length ? [...lines, `${number(total - lines.length)} more are not listed.`] : lines;
  return element(`section.card.finding.${severity}`, {'data-kind': kind},
    element('h2', title, ' ', badge(severity, severity)),
    shortened(all, SHOWN_DETAILS, some => element('ul', some.map(line => element('li', line)))),
    element('p.muted', remedy, ' ', PAGES[kind] && link(`/${PAGES[kind]}`, `Show the ${PAGES[kind]}`)),
    words && nextStep(words.split(' ')));
}

function nextStep(words) {
  const isOption = word => word.startsWith('--');
  return command('Next step', words.filter(word => !isOption(word)), words.filter(isOption));
}

function shortened(all, limit, render) {
  return [render(all.slice(0, limit)), all.length > limit && element('details', element('summary', `${all.length - limit} more`), render(all.slice(limit)))];
}
