// The messages that have not been acknowledged yet. Each has a sequence number in this page's session with the room, so the
// room can deduplicate retries and keep the order. The outbox survives a reload.

const KEY = 'uitto-chat-outbox';
const MAX_IN_FLIGHT = 8;

const randomId = () => {
  const bytes = crypto.getRandomValues(new Uint8Array(18));
  return btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_');
};

export class Outbox extends EventTarget {
  #rooms;
  #id;
  #sent = new Map();
  #timers = new Map();
  #send = null;

  /** Restores the outbox after a reload. A duplicated tab gets a new one, because the original tab still uses the stored one. */
  static async open() {
    const stored = JSON.parse(sessionStorage.getItem(KEY) ?? 'null');
    if (stored && await Outbox.#lock(stored.id)) return new Outbox(stored);
    const fresh = new Outbox({ id: randomId(), rooms: {} });
    await Outbox.#lock(fresh.#id);
    fresh.#save();
    return fresh;
  }

  /** Locks the outbox while this page is open: two pages that use the same sequence numbers would lose messages. */
  static async #lock(id) {
    if (!navigator.locks) return performance.getEntriesByType('navigation')[0]?.type === 'reload';
    for (let tries = 0; tries < 10; tries++) {
      const got = await new Promise(resolve => {
        navigator.locks.request(`uitto-chat-${id}`, { ifAvailable: true }, lock => {
          resolve(lock !== null);
          return lock && new Promise(() => {});
        });
      });
      if (got) return true;
      await new Promise(resolve => setTimeout(resolve, 60)); // After a reload, the previous page may still hold the lock.
    }
    return false;
  }

  constructor({ id, rooms }) {
    super();
    this.#id = id;
    this.#rooms = rooms;
  }

  /** Sends all pending messages. Called after every connect. */
  connected(send) {
    this.#send = send;
    this.#sent.clear();
    Object.keys(this.#rooms).forEach(room => this.#sendPending(room));
  }

  disconnected() { this.#send = null; }

  session(room) { return this.#rooms[room]?.session ?? ''; }

  waiting(room) { return this.#rooms[room]?.waiting ?? []; }

  /** Returns the age of the oldest pending message, in milliseconds. */
  age() {
    const oldest = Math.min(...Object.values(this.#rooms).flatMap(room => room.waiting.slice(0, 1)).map(item => item.at));
    return Number.isFinite(oldest) ? Date.now() - oldest : 0;
  }

  add(room, text) {
    const queue = this.#rooms[room] ??= { session: randomId(), next: 1, waiting: [] };
    queue.waiting.push({ n: queue.next++, text, at: Date.now() });
    this.#save();
    this.#changed(room);
    this.#sendPending(room);
  }

  /** Handles the reply to a post. */
  onReply(reply) {
    const queue = this.#rooms[reply.room];
    if (!queue || reply.session !== queue.session) return;
    if (reply.t === 'posted') {
      this.#acknowledge(reply.room, reply.n);
    } else if (reply.t === 'out-of-turn') {
      this.#acknowledge(reply.room, reply.expected - 1);
      // The room does not know messages that it acknowledged, so a different cluster now runs at this address.
      if (queue.waiting[0]?.n > reply.expected) this.#renumber(queue);
      this.#retryAfter(reply.room, 0);
    } else if (reply.retryMillis) {
      this.#retryAfter(reply.room, reply.retryMillis);
      this.dispatchEvent(new CustomEvent('delayed', { detail: reply }));
    } else if (queue.waiting[0]?.n === reply.n) {
      this.#reject(reply.room, queue.waiting.shift().text, reply.reason);
    } else {
      this.#retryAfter(reply.room, 300); // Retry after the earlier messages are resolved.
    }
  }

  /** Acknowledges a message of this page that has appeared in the room. */
  onCommitted(room, n) {
    if (this.#rooms[room]) this.#acknowledge(room, n);
  }

  #reject(room, text, reason) {
    this.#renumber(this.#rooms[room]);
    this.#retryAfter(room, 0);
    this.dispatchEvent(new CustomEvent('rejected', { detail: { room, text, reason } }));
  }

  /** Moves the remaining messages to a new session, because sequence numbers must have no gaps. None of them can have been accepted. */
  #renumber(queue) {
    queue.session = randomId();
    queue.waiting.forEach((item, i) => { item.n = i + 1; });
    queue.next = queue.waiting.length + 1;
    this.#save();
  }

  #acknowledge(room, n) {
    const queue = this.#rooms[room];
    const before = queue.waiting.length;
    queue.waiting = queue.waiting.filter(item => item.n > n);
    if (queue.waiting.length !== before) {
      this.#save();
      this.#changed(room);
    }
    this.#sendPending(room);
  }

  #changed(room) { this.dispatchEvent(new CustomEvent('change', { detail: { room } })); }

  #retryAfter(room, millis) {
    this.#sent.set(room, Infinity);
    clearTimeout(this.#timers.get(room));
    this.#timers.set(room, setTimeout(() => {
      this.#sent.delete(room);
      this.#changed(room);
      this.#sendPending(room);
    }, millis));
  }

  #sendPending(room) {
    const queue = this.#rooms[room];
    for (const item of queue.waiting.slice(0, MAX_IN_FLIGHT)) {
      if (this.#send && item.n > (this.#sent.get(room) ?? 0)) {
        this.#sent.set(room, item.n);
        this.#send({ t: 'post', room, session: queue.session, n: item.n, text: item.text });
      }
    }
  }

  #save() { sessionStorage.setItem(KEY, JSON.stringify({ id: this.#id, rooms: this.#rooms })); }
}
