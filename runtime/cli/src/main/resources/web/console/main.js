// Shows the page of the current URL, and keeps the cluster's health and the age of the data up to date.
import {get} from './api.js';
import {loadSession} from './commands.js';
import {duration, element, empty, error, heading, muted, stored, updateAges} from './elements.js';
import {entityPage, idsPage, typesPage} from './entities.js';
import {messagesPage} from './messages.js';
import {overviewPage, verdictOf} from './overview.js';
import {keepScrollPosition} from './scroll.js';
import {sqlPage} from './sql.js';
import {queryPage, viewsPage} from './views.js';

const POLL_MILLIS = 1000;
const STALE_STATUS_MILLIS = 20_000;
const STALE_DATA_MILLIS = 60_000;

// A live page is rendered from each status. The others are read once, so that nothing moves while the user reads them.
const page = {
  '/types': {section: '/types', render: typesPage},
  '/ids': {section: '/types', render: idsPage},
  '/entity': {section: '/types', render: entityPage},
  '/views': {section: '/views', render: viewsPage, isLive: true},
  '/query': {section: '/views', render: queryPage},
  '/sql': {section: '/sql', render: sqlPage, showsOwnAge: true},
  '/messages': {section: '/messages', render: messagesPage},
}[location.pathname] ?? {section: '/', render: overviewPage, isLive: true};

const [main, banner, health, age, refresh, place] = ['page', 'alert', 'health', 'age', 'refresh', 'cluster'].map(id => document.getElementById(id));
let contacts, cluster, sampledAt, readAt, failure;

/** Changes only the nodes that differ, which keeps the focus, the selection and open details. */
function update(old, fresh) {
  const attributesOf = node => [...node.attributes ?? []].filter(({name}) => name !== 'open').map(({name, value}) => `${name}=${value}`).join();
  if (old.nodeName !== fresh.nodeName || old.nodeValue !== fresh.nodeValue || attributesOf(old) !== attributesOf(fresh)) {
    old.replaceWith(fresh);
    return;
  }
  const [before, after] = [[...old.childNodes], [...fresh.childNodes]];
  after.forEach((child, index) => before[index] ? update(before[index], child) : old.append(child));
  before.slice(after.length).forEach(child => child.remove());
}

function show(content) {
  main.replaceChildren(element('div.stack', content));
}

function read() {
  readAt = Date.now();
  show(page.render());
  showFreshness();
}

/** A restored copy may have the name of its original, so an address is shown too. */
function showPlace() {
  const name = cluster?.names.join(', ') || 'Unknown cluster';
  const address = contacts[0] + (contacts.length > 1 ? ` +${contacts.length - 1}` : '');
  const content = element('span', {title: `Contact points: ${contacts.join(', ')}`}, element('strong', stored(name)), ' ', muted(address));
  if (place.firstChild) update(place.firstChild, content);
  else place.append(content);
  document.title = [main.querySelector('h1')?.textContent, name, 'Uitto console'].filter(Boolean).join(' · ');
}

function showFreshness() {
  const isStale = Boolean(failure) || Date.now() - sampledAt > STALE_STATUS_MILLIS;
  const down = cluster?.nodes.filter(node => !node.up).map(node => `Node ${node.id ?? node.address} is unreachable.`) ?? [];
  const warning = isStale ? `This page is stale. ${failure?.message ?? 'The cluster is slow to reply.'}` : down.join(' ');
  if (banner.textContent !== warning) banner.textContent = warning;
  if (isStale || cluster) {
    const {severity, text} = isStale ? {severity: 'warning', text: 'Unknown'} : verdictOf(cluster);
    health.className = `badge ${severity}`;
    health.textContent = text;
  }
  if (page.isLive && cluster && isStale && !main.classList.contains('stale')) update(main.firstChild, element('div.stack', page.render(cluster, true)));
  main.classList.toggle('stale', isStale);
  showPlace();
  updateAges();
  const millis = Date.now() - (page.isLive ? sampledAt : readAt);
  age.textContent = millis >= 0 && !page.showsOwnAge ? `${millis > STALE_DATA_MILLIS ? 'May be stale: read' : 'Read'} ${duration(millis)} ago` : '';
}

async function poll() {
  try {
    if (document.hidden && cluster) return;
    const status = await get('status');
    [cluster, sampledAt, failure] = [status.cluster, Date.now() - status.age_ms, null];
    if (page.isLive) update(main.firstChild, element('div.stack', page.render(cluster, status.age_ms > STALE_STATUS_MILLIS)));
  } catch (caught) {
    failure = caught;
  } finally {
    showFreshness();
    setTimeout(poll, POLL_MILLIS);
  }
}

document.querySelector(`header nav a[href="${page.section}"]`).setAttribute('aria-current', 'page');
refresh.addEventListener('click', read);
addEventListener('keydown', event => {
  const field = main.querySelector('.field');
  if (event.key === '/' && field && !event.target.matches('input, textarea')) {
    event.preventDefault();
    field.focus();
  }
});

try {
  ({contacts} = await loadSession());
  showPlace();
  refresh.hidden = Boolean(page.isLive);
  if (page.isLive) show(element('div', {'aria-busy': 'true'}, empty('Querying the nodes…')));
  else read();
  keepScrollPosition(main);
  poll();
  setInterval(showFreshness, 1000);
} catch (caught) {
  health.hidden = true;
  show([heading('Not connected'), error(caught.message)]);
}
