import { Connection } from './connection.js';
import { Outbox } from './outbox.js';
import { History, element, avatar } from './history.js';

const $ = id => document.getElementById(id);
const READ = 'uitto-chat-read';
const DRAFTS = 'uitto-chat-drafts';

const outbox = await Outbox.open();
const connection = new Connection(location.origin);
const history = new History(before => connection.send({ t: 'history', before }));
const rooms = new Map();
const read = JSON.parse(localStorage.getItem(READ) ?? '{}');
const drafts = JSON.parse(sessionStorage.getItem(DRAFTS) ?? '{}');
let name = sessionStorage.getItem('uitto-chat-name') ?? '';
let room = sessionStorage.getItem('uitto-chat-room') ?? 'lobby';
let node = '';
let leadership = null;
let ready = false;
let hasRooms = false;
let noticeUntil = 0;

// Joining

$('name').value = localStorage.getItem('uitto-chat-name') ?? '';
$('join').addEventListener('cancel', event => event.preventDefault());
$('join-form').addEventListener('submit', event => {
  event.preventDefault();
  const entered = $('name').value.trim();
  if (!entered) return;
  name = entered;
  $('name-problem').textContent = '';
  if (connection.isOpen) hello();
  else connection.start();
});

const hello = () => connection.send({ t: 'hello', name });

const joined = () => {
  sessionStorage.setItem('uitto-chat-name', name);
  localStorage.setItem('uitto-chat-name', name);
  if ($('join').open) {
    $('join').close();
    $('text').focus();
  }
};

// The connection

connection.addEventListener('connecting', () => { ready = false; showStatus(); });
connection.addEventListener('open', hello);
connection.addEventListener('lost', ({ detail }) => {
  ready = false;
  outbox.disconnected();
  leadership = null;
  if (detail.node.id && detail.reason !== 'leaderless') lostNode = detail.node.id;
  showStatus();
  showPending();
});
let lostNode = '';

connection.addEventListener('message', ({ detail: message }) => {
  const handler = handlers[message.t];
  if (handler) handler(message);
});

const handlers = {
  welcome(message) {
    node = message.node;
    ready = true;
    connection.setNodes(message.nodes, node);
    joined();
    if (lostNode && lostNode !== node) showInfo(`Node ${lostNode} is unresponsive. Reconnected to node ${node}.`);
    lostNode = '';
    subscribe(history.last || -1);
    outbox.connected(post => connection.send(post));
    showStatus();
  },
  unwelcome({ reason }) {
    $('name-problem').textContent = reason;
    if (!$('join').open) $('join').showModal();
  },
  rooms(message) {
    for (const known of message.rooms) {
      rooms.set(known.id, known);
      read[known.id] ??= hasRooms ? 0 : known.last; // A new room may first appear with its messages.
    }
    hasRooms = true;
    showRooms();
  },
  leader(message) {
    const hasChanged = message.leader !== leadership?.leader;
    leadership = message;
    showStatus();
    if (hasChanged) showPending();
  },
  messages(message) {
    if (message.room !== room) return;
    if (message.isHistory) {
      history.prepend(message.list, message.older);
      return;
    }
    const last = message.list.at(-1)?.seq ?? 0;
    rooms.set(room, { id: room, title: message.title, last: message.begins ? last : Math.max(last, history.last) });
    if (message.begins) read[room] = Math.min(read[room] ?? last, last); // The stored position may be from another cluster.
    history.add(message.list, message.begins, message.older);
    const mine = Math.max(0, ...message.list.map(item => item.mine));
    if (mine > 0) outbox.onCommitted(room, mine);
    showPending();
    markRead();
  },
  present({ room: of, names }) { if (of === room) showPeople(names); },
  posted: message => outbox.onReply(message),
  refused: message => outbox.onReply(message),
  'out-of-turn': message => outbox.onReply(message),
  opened({ room: id, title }) {
    if (!rooms.has(id)) rooms.set(id, { id, title, last: 0 });
    enter(id);
  },
  'not-opened': ({ reason }) => { $('open-problem').textContent = reason; },
  'no-room'({ room: id }) {
    rooms.delete(id);
    if (id === room && id !== 'lobby') enter('lobby');
  },
  goodbye: ({ code, reason }) => { if (code !== 'unavailable') notice(reason, 'error', 15_000); },
};

const subscribe = after => connection.send({ t: 'look', room, after, session: outbox.session(room) });

outbox.addEventListener('change', showPending);
outbox.addEventListener('rejected', ({ detail }) => {
  notice(detail.reason, 'error', 15_000);
  const to = rooms.has(detail.room) ? detail.room : room;
  setDraft(to, [detail.text, to === room ? $('text').value : drafts[to]].filter(Boolean).join('\n'));
});
outbox.addEventListener('delayed', ({ detail }) => notice(`${detail.reason} Your message stays queued.`, 'waiting', 2000));

// Rendering

function showStatus() {
  const pendingCount = outbox.waiting(room).length;
  connection.setAvailable(ready && Boolean(leadership?.leader) && outbox.age() < 6000);
  let text;
  let state = 'waiting';
  if (!name) {
    text = 'Not connected';
  } else if (!ready) {
    text = connection.node.id ? `Connecting to node ${connection.node.id} …` : 'Connecting …';
  } else if (!leadership?.leader) {
    text = `Connected to node ${node} · no leader`;
  } else {
    text = `Connected to node ${node} · ${leadership.leader} is leader in term ${leadership.term}`;
    state = 'good';
  }
  $('status-text').textContent = text;
  $('status').dataset.state = state;
  if (state === 'good' || !name) {
    if (Date.now() > noticeUntil) $('notice').hidden = true;
  } else if (Date.now() > noticeUntil || pendingCount > 0) {
    const subject = pendingCount > 0 ? (pendingCount === 1 ? 'Your message is' : `Your ${pendingCount} messages are`) : 'New messages are';
    const reason = ready ? 'The nodes are electing a leader.' : 'Reconnecting.';
    notice(`${reason} ${subject} queued and will be posted when the room is available again.`, 'waiting', 0);
  }
}
setInterval(showStatus, 500);

function notice(text, kind, millis) {
  const banner = $('notice');
  if (banner.hidden || banner.textContent !== text) banner.textContent = text;
  banner.dataset.kind = kind;
  banner.hidden = false;
  noticeUntil = Date.now() + millis;
}

function showInfo(text) { notice(text, 'info', 6000); }

const unread = known => Math.max(0, known.last - (read[known.id] ?? known.last));

const sortedRooms = () => [...rooms.values()].sort((a, b) => (b.id === 'lobby') - (a.id === 'lobby') || a.title.localeCompare(b.title));

function showRooms() {
  const list = sortedRooms().map(known => {
    const count = known.id === room && isLatestVisible() ? 0 : unread(known);
    const button = element('button', {
      class: `room${count ? ' unread' : ''}`, type: 'button', 'data-room': known.id, 'aria-current': String(known.id === room),
    }, element('span', { class: 'title' }, known.title));
    if (count) button.append(element('span', { class: 'badge' }, count > 99 ? '99+' : `${count}`, element('span', { class: 'visually-hidden' }, ' unread')));
    button.addEventListener('click', () => enter(known.id));
    return element('li', {}, button);
  });
  const focused = document.activeElement?.dataset?.room;
  $('rooms').replaceChildren(...list);
  if (focused) $('rooms').querySelector(`[data-room="${CSS.escape(focused)}"]`)?.focus();
  const others = [...rooms.values()].filter(known => known.id !== room || !isLatestVisible()).reduce((sum, known) => sum + unread(known), 0);
  $('all-unread').textContent = others > 99 ? '99+' : others;
  $('all-unread').hidden = others === 0;
  const title = rooms.get(room)?.title ?? 'Chat';
  $('room-title').textContent = title;
  document.title = `${others ? `(${others}) ` : ''}${title} · Uitto chat`;
}

function showPeople(names) {
  $('people').replaceChildren(...names.map(person => element('li', { class: 'person' }, avatar(person), element('span', {}, person))));
  $('people-count').textContent = names.length;
}

function showPending() {
  const isBlocked = !ready || !leadership?.leader;
  history.showPending(outbox.waiting(room), name, isBlocked ? 'waiting for a leader' : 'sending');
}

const isLatestVisible = () => !document.hidden && history.isAtEnd;

function markRead() {
  if (isLatestVisible() && rooms.has(room)) {
    read[room] = Math.max(read[room] ?? 0, history.last);
    localStorage.setItem(READ, JSON.stringify(read));
  }
  showRooms();
}
document.addEventListener('visibilitychange', markRead);
$('scroll').addEventListener('missed', markRead);

function enter(id) {
  closePanels();
  if (id !== room || history.last === 0) {
    room = id;
    sessionStorage.setItem('uitto-chat-room', room);
    history.clear();
    $('text').value = drafts[room] ?? '';
    const known = rooms.get(room);
    if (known && unread(known) > 0) history.newFrom = read[room] + 1;
    showPeople([]);
    if (ready) subscribe(-1);
    showPending();
  }
  showRooms();
  showStatus();
  $('text').focus();
}

// Posting

function setDraft(of, text) {
  drafts[of] = text || undefined;
  sessionStorage.setItem(DRAFTS, JSON.stringify(drafts));
  if (of === room && $('text').value !== text) $('text').value = text;
}
$('text').addEventListener('input', () => setDraft(room, $('text').value));

// A browser cuts pasted or dropped text at the field's limit, without a word.
for (const [field, report] of [
  [$('text'), text => notice(text, 'error', 15_000)],
  [$('new-title'), text => { $('open-problem').textContent = text; }],
  [$('name'), text => { $('name-problem').textContent = text; }],
]) {
  const check = (data, replaced) => {
    const added = data.getData('text/plain').replaceAll('\r\n', '\n').length;
    const cut = field.value.length - replaced + added - field.maxLength;
    if (cut > 0) report(`The pasted text was cut by ${cut} ${cut === 1 ? 'character' : 'characters'}: the limit is ${field.maxLength}.`);
  };
  field.addEventListener('paste', event => check(event.clipboardData, field.selectionEnd - field.selectionStart));
  field.addEventListener('drop', event => check(event.dataTransfer, 0));
}

const post = () => {
  const text = $('text').value.replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/g, ' ').trim();
  if (!text || !name) return;
  outbox.add(room, text);
  setDraft(room, '');
  history.toEnd();
  showStatus();
};
$('composer').addEventListener('submit', event => { event.preventDefault(); post(); });
$('text').addEventListener('keydown', event => {
  if (event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
    event.preventDefault();
    post();
  }
});

$('open-room').addEventListener('submit', event => {
  event.preventDefault();
  const title = $('new-title').value.trim();
  $('open-problem').textContent = ready ? '' : 'Not connected.';
  if (!title || !ready) return;
  connection.send({ t: 'open', title });
  $('new-title').value = '';
});

// Keyboard shortcuts, panels and theme

document.addEventListener('keydown', event => {
  if (event.altKey && (event.key === 'ArrowDown' || event.key === 'ArrowUp') && rooms.size > 1) {
    event.preventDefault();
    const ids = sortedRooms().map(known => known.id);
    const step = event.key === 'ArrowDown' ? 1 : -1;
    enter(ids[(ids.indexOf(room) + step + ids.length) % ids.length]);
  } else if (event.key === 'Escape') {
    closePanels();
  }
});

const panels = [['show-rooms', 'rooms-panel'], ['show-people', 'people-panel']];
function closePanels() {
  for (const [button, panel] of panels) {
    $(panel).classList.remove('open');
    $(button).setAttribute('aria-expanded', 'false');
  }
  $('backdrop').hidden = true;
}
for (const [button, panel] of panels) {
  $(button).addEventListener('click', () => {
    const opens = !$(panel).classList.contains('open');
    closePanels();
    if (!opens) return;
    $(panel).classList.add('open');
    $(button).setAttribute('aria-expanded', 'true');
    $('backdrop').hidden = false;
    $(panel).querySelector('button, input')?.focus();
  });
}
$('backdrop').addEventListener('click', closePanels);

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

$('text').value = drafts[room] ?? '';
showPending();
if (name) connection.start();
else $('join').showModal();
showRooms();
