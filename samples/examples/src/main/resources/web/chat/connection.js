// A WebSocket to one node at a time. Fails over to the next node if this one times out, disconnects or has no leader for too long.

const IDLE_TIMEOUT_MILLIS = 3500;
const CONNECT_TIMEOUT_MILLIS = 2500;
const LEADERLESS_TIMEOUT_MILLIS = 4000;
const BACKOFF_MILLIS = [0, 100, 400, 1000, 2000];

export class Connection extends EventTarget {
  #nodes;
  #nodeIndex = 0;
  #socket = null;
  #receivedAt = 0;
  #openedAt = 0;
  #failures = 0;
  #unavailableSince = 0;
  #retry = 0;

  constructor(url) {
    super();
    this.#nodes = [{ id: '', url }];
    setInterval(() => this.#checkTimeouts(), 500);
  }

  get node() { return this.#nodes[this.#nodeIndex]; }
  get isOpen() { return this.#socket?.readyState === WebSocket.OPEN; }

  start() { this.#connect(); }

  /** Sets the node addresses, as reported by the connected node. */
  setNodes(nodes, self) {
    if (nodes.length === 0) return;
    this.#nodes = nodes;
    this.#nodeIndex = Math.max(0, nodes.findIndex(node => node.id === self));
    this.#failures = 0;
  }

  /** Records whether the room is available through this node. If it stays unavailable, the connection fails over. */
  setAvailable(isAvailable) {
    if (isAvailable) this.#unavailableSince = 0;
    else if (this.#unavailableSince === 0) this.#unavailableSince = Date.now();
  }

  send(message) {
    if (this.isOpen) this.#socket.send(JSON.stringify(message));
  }

  #connect() {
    clearTimeout(this.#retry);
    this.#retry = 0;
    const url = new URL('/chat/socket', this.node.url);
    url.protocol = url.protocol.replace('http', 'ws');
    const socket = new WebSocket(url);
    this.#socket = socket;
    this.#openedAt = this.#receivedAt = Date.now();
    this.#unavailableSince = 0;
    socket.onopen = () => this.#ifCurrent(socket, () => this.#emit('open'));
    socket.onmessage = event => this.#ifCurrent(socket, () => {
      this.#receivedAt = Date.now();
      this.dispatchEvent(new CustomEvent('message', { detail: JSON.parse(event.data) }));
    });
    socket.onclose = () => this.#ifCurrent(socket, () => this.#failOver('closed'));
    this.#emit('connecting');
  }

  #ifCurrent(socket, action) {
    if (socket === this.#socket) action();
  }

  #checkTimeouts() {
    if (!this.#socket) return;
    const now = Date.now();
    const isOpen = this.isOpen;
    if (!isOpen && now - this.#openedAt > CONNECT_TIMEOUT_MILLIS) this.#failOver('timeout');
    else if (isOpen && now - this.#receivedAt > IDLE_TIMEOUT_MILLIS) this.#failOver('timeout');
    else if (isOpen && this.#unavailableSince && now - this.#unavailableSince > LEADERLESS_TIMEOUT_MILLIS && this.#nodes.length > 1) this.#failOver('leaderless');
  }

  #failOver(reason) {
    const previous = this.node;
    const socket = this.#socket;
    this.#socket = null;
    socket.close();
    this.#nodeIndex = (this.#nodeIndex + 1) % this.#nodes.length;
    this.#failures++;
    this.dispatchEvent(new CustomEvent('lost', { detail: { node: previous, reason } }));
    // Try every node without delay first, then back off with jitter.
    const round = Math.floor((this.#failures - 1) / this.#nodes.length);
    const delay = BACKOFF_MILLIS[Math.min(round, BACKOFF_MILLIS.length - 1)];
    this.#retry = setTimeout(() => this.#connect(), delay * (0.5 + Math.random()));
  }

  #emit(type) { this.dispatchEvent(new Event(type)); }
}
