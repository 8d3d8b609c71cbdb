// Renders one room: its messages, date separators, the unread marker and pending messages.

const GROUPING_MILLIS = 5 * 60_000;
const MAX_MESSAGES = 1500;

const time = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit' });
const day = new Intl.DateTimeFormat(undefined, { weekday: 'long', day: 'numeric', month: 'long' });
const relative = new Intl.RelativeTimeFormat(undefined, { numeric: 'auto' });

export const element = (name, attributes = {}, ...children) => {
  const created = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) created.setAttribute(key, value === true ? '' : value);
  }
  created.append(...children);
  return created;
};

export const avatar = name => {
  let hue = 0;
  for (const character of name) hue = (hue * 31 + character.codePointAt(0)) % 997;
  const created = element('span', { class: 'avatar', 'aria-hidden': 'true' }, [...name.trim()].slice(0, 1).join(''));
  created.style.setProperty('--hue', (hue * 137) % 360);
  return created;
};

const startOfDay = millis => new Date(millis).setHours(0, 0, 0, 0);

const dayName = millis => {
  const days = Math.round((startOfDay(millis) - startOfDay(Date.now())) / 86_400_000);
  const name = days > -2 ? relative.format(days, 'day') : day.format(millis);
  return name.charAt(0).toUpperCase() + name.slice(1);
};

export class History {
  #scroll = document.getElementById('scroll');
  #log = document.getElementById('log');
  #pending = document.getElementById('pending');
  #empty = document.getElementById('empty');
  #older = document.getElementById('older');
  #toEnd = document.getElementById('to-end');
  #messages = [];
  #missed = 0;
  #loadOlder;
  #requested = 0;
  newFrom = Infinity;

  constructor(loadOlder) {
    this.#loadOlder = loadOlder;
    this.#scroll.addEventListener('scroll', () => this.#onScroll(), { passive: true });
    this.#toEnd.addEventListener('click', () => { this.toEnd(); this.#scroll.focus(); });
    this.#older.addEventListener('click', () => this.#requestOlder());
    new ResizeObserver(() => { if (this.#isAtEnd) this.toEnd(); }).observe(this.#scroll);
  }

  #isAtEnd = true;

  get last() { return this.#messages.at(-1)?.seq ?? 0; }
  get isAtEnd() { return this.#isAtEnd; }

  clear() {
    this.#messages = [];
    this.#log.replaceChildren();
    this.#pending.replaceChildren();
    this.#older.hidden = true;
    this.#empty.hidden = true;
    this.newFrom = Infinity;
    this.#isAtEnd = true;
    this.#setMissed(0);
  }

  /** Appends newer messages. */
  add(list, replace, older) {
    this.#requested = 0; // A new connection starts with this call, and has not got the last request.
    if (replace) {
      this.#messages = [];
      this.#log.replaceChildren();
      this.#older.hidden = !older;
    }
    const fresh = list.filter(message => message.seq > this.last);
    for (const message of fresh) {
      this.#log.append(...this.#render(message, this.#messages.at(-1)));
      this.#messages.push(message);
    }
    this.#empty.hidden = this.#messages.length > 0 || this.#pending.children.length > 0;
    if (this.#isAtEnd || replace) {
      this.#trim();
      this.toEnd();
    } else {
      this.#setMissed(this.#missed + fresh.length);
    }
  }

  /** Prepends older messages, without announcing them to screen readers. */
  prepend(list, older) {
    const first = this.#messages[0];
    if (!first || list.at(-1)?.seq !== first.seq - 1) return; // The reply to an outdated request.
    this.#older.hidden = !older;
    const height = this.#scroll.scrollHeight - this.#scroll.scrollTop;
    this.#log.setAttribute('aria-live', 'off');
    this.#messages = [...list, ...this.#messages];
    const nodes = [];
    this.#messages.forEach((message, i) => nodes.push(...this.#render(message, this.#messages[i - 1])));
    this.#log.replaceChildren(...nodes);
    this.#scroll.scrollTop = this.#scroll.scrollHeight - height;
    setTimeout(() => this.#log.setAttribute('aria-live', 'polite'), 100);
  }

  /** Shows the messages that have not been acknowledged yet. */
  showPending(items, name, state) {
    this.#pending.replaceChildren(...items.map(item => element('li', { class: 'message first' },
      avatar(name),
      element('p', { class: 'who' }, element('span', { class: 'name' }, name), element('span', { class: 'state' }, ` · ${state}`)),
      element('p', { class: 'text' }, item.text))));
    if (items.length > 0) this.#empty.hidden = true;
    if (this.#isAtEnd) this.toEnd();
  }

  toEnd() {
    this.#scroll.scrollTop = this.#scroll.scrollHeight;
    this.#isAtEnd = true;
    this.#setMissed(0);
  }

  #render(message, before) {
    const nodes = [];
    const newDay = !before || startOfDay(before.at) !== startOfDay(message.at);
    const isNew = message.seq === this.newFrom;
    if (newDay) nodes.push(element('li', { class: 'mark' }, dayName(message.at)));
    if (isNew) nodes.push(element('li', { class: 'mark new' }, 'New'));
    const first = newDay || isNew || before.who !== message.who || message.at - before.at > GROUPING_MILLIS;
    const at = new Date(message.at);
    const item = element('li', { class: `message${first ? ' first' : ''}${message.mine ? ' mine' : ''}`, 'data-seq': message.seq });
    if (first) {
      item.append(avatar(message.who), element('p', { class: 'who' },
        element('span', { class: 'name' }, message.who), element('time', { datetime: at.toISOString() }, time.format(at))));
    } else {
      item.append(element('span', { class: 'visually-hidden' }, message.who));
    }
    item.append(element('p', { class: 'text' }, message.text),
      element('span', { class: 'seq', title: `${at.toLocaleString()}: message ${message.seq} of this room`, 'aria-hidden': 'true' }, `${message.seq}`));
    nodes.push(item);
    return nodes;
  }

  #onScroll() {
    const { scrollTop, scrollHeight, clientHeight } = this.#scroll;
    this.#isAtEnd = scrollHeight - scrollTop - clientHeight < 40;
    if (this.#isAtEnd) this.#setMissed(0);
    if (scrollTop < 120) this.#requestOlder();
  }

  #requestOlder() {
    const first = this.#messages[0];
    if (!first || this.#older.hidden || first.seq === this.#requested) return;
    this.#requested = first.seq;
    this.#loadOlder(first.seq);
  }

  #setMissed(count) {
    const changed = this.#missed !== count;
    this.#missed = count;
    this.#toEnd.hidden = count === 0;
    this.#toEnd.textContent = count === 1 ? '1 new message ↓' : `${count} new messages ↓`;
    if (changed) this.#scroll.dispatchEvent(new Event('missed'));
  }

  #trim() {
    if (this.#messages.length <= MAX_MESSAGES) return;
    const lastRemoved = this.#messages.splice(0, this.#messages.length - MAX_MESSAGES + 100).at(-1).seq;
    while (this.#log.firstChild && !(Number(this.#log.firstChild.dataset.seq) > lastRemoved)) this.#log.firstChild.remove();
    this.#older.hidden = false;
  }
}
