// The WebSocket to one node. Reconnects indefinitely and detects when the node is unresponsive.

const UNRESPONSIVE_AFTER_MILLIS = 2500;
const RECONNECT_AFTER_MILLIS = 12_000;
const RETRY_DELAY_MILLIS = 700;

export class Feed extends EventTarget {
  #url;
  #group = '';
  #socket = null;
  #receivedAt = 0;
  #openedAt = 0;
  #retry = 0;
  #responsive = false;

  constructor(id, url) {
    super();
    this.id = id;
    this.#url = url;
    setInterval(() => this.#checkTimeouts(), 250);
  }

  get responsive() { return this.#responsive; }

  /** Reconnects to receive the updates of another group. */
  watch(group) {
    this.#group = group;
    this.#connect();
  }

  #connect() {
    clearTimeout(this.#retry);
    const old = this.#socket;
    const url = new URL('/cluster/socket', this.#url);
    url.protocol = url.protocol.replace('http', 'ws');
    if (this.#group) url.searchParams.set('group', this.#group);
    const socket = new WebSocket(url);
    this.#socket = socket;
    this.#openedAt = Date.now();
    this.#receivedAt = 0;
    old?.close();
    socket.onmessage = event => {
      if (socket !== this.#socket) return;
      const isFirst = this.#receivedAt === 0;
      this.#receivedAt = Date.now();
      this.#setResponsive(true);
      this.dispatchEvent(new CustomEvent('update', { detail: { ...JSON.parse(event.data), isFirst } }));
    };
    socket.onclose = () => {
      if (socket !== this.#socket) return;
      this.#setResponsive(false);
      this.#retry = setTimeout(() => this.#connect(), RETRY_DELAY_MILLIS * (0.7 + Math.random() * 0.6));
    };
  }

  #checkTimeouts() {
    if (!this.#socket) return;
    const idleMillis = Date.now() - (this.#receivedAt || this.#openedAt);
    if (idleMillis > UNRESPONSIVE_AFTER_MILLIS) this.#setResponsive(false);
    // A paused node resumes on the same connection, so wait longer before reconnecting.
    if (idleMillis > RECONNECT_AFTER_MILLIS) this.#connect();
  }

  #setResponsive(responsive) {
    if (responsive === this.#responsive) return;
    this.#responsive = responsive;
    this.dispatchEvent(new Event('reachability'));
  }
}
