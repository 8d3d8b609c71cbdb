// The state of one group, merged from the updates of all nodes.

export const MINUTES = 3;
const RETENTION_MILLIS = (MINUTES * 60 + 20) * 1000;
const LINK_TIMEOUT_MILLIS = 1500;

/** One node's replica of the group. */
export class Node {
  constructor(id, url) {
    this.id = id;
    this.url = url;
    this.responsive = false;
    this.reset();
  }

  /** Clears the state when another group is selected. */
  reset() {
    this.status = null;
    this.termEnds = []; // The last index of each term: [index, term].
    this.periods = []; // Role history: {from, to, role, term, leader}.
    this.samples = []; // {at, commit, peers: {id: [match, lag]}}
    this.latency = new Map(); // By peer: [{at, stored, heartbeat}], in microseconds.
    this.outages = []; // {from, to}
    this.traffic = new Map(); // By peer: when a message was last sent and received.
  }

  get role() { return this.responsive ? (this.status?.role ?? 'starting') : 'unresponsive'; }

  setResponsive(responsive) {
    this.responsive = responsive;
    const now = Date.now();
    const last = this.outages.at(-1);
    if (responsive) {
      if (last && !last.to) last.to = now;
    } else {
      if (!last || last.to) this.outages.push({ from: now, to: 0 });
      this.#endPeriod(now);
      this.traffic.clear();
    }
  }

  apply(update, elections) {
    const offset = this.#clockOffsetFor(update);
    for (const event of update.happenings ?? []) this.#onElectionEvent(event, offset, elections);
    if (update.status) this.#onStatus(update.status);
    if (update.log && this.status) this.#onLog(update.log);
    for (const sample of update.samples ?? []) this.#onSample({ ...sample, at: sample.at + offset });
    for (const [peer, latency] of Object.entries(update.latency ?? {})) {
      const list = this.latency.get(peer) ?? [];
      list.push({ at: Date.now(), ...latency });
      this.latency.set(peer, trimmed(list));
    }
    for (const [direction, peer, , , count] of update.messages ?? []) this.#onMessages(direction, peer, count);
  }

  /** Returns the offset from the node's clock to the browser's. */
  #clockOffsetFor(update) {
    if (update.isFirst || this.clockOffset === undefined) this.clockOffset = Date.now() - update.at;
    return this.clockOffset;
  }

  #onElectionEvent({ at, term, role, leader, votedFor }, offset, elections) {
    const when = at + offset;
    if (votedFor) {
      elections.voted(term, this.id, votedFor, when);
      return;
    }
    const last = this.periods.at(-1);
    if (last && when <= last.from) return; // A duplicate, resent after a reconnect.
    this.#endPeriod(when);
    this.periods.push({ from: when, to: 0, role, term, leader });
    this.periods = this.periods.filter(period => !period.to || Date.now() - period.to < RETENTION_MILLIS);
    if (leader) elections.won(term, leader, when);
    if (this.status) Object.assign(this.status, { role, term, leader, votedFor: term === this.status.term ? this.status.votedFor : null });
    if (this.status && role !== 'leader') this.status.peers = [];
  }

  #endPeriod(when) {
    const last = this.periods.at(-1);
    if (last && !last.to) last.to = when;
  }

  #onStatus(status) {
    this.status = status;
    if (this.termEnds.length === 0 && status.first > 1) this.termEnds.push([status.first - 1, status.firstTerm]);
    const last = this.periods.at(-1);
    if (!last || last.to) this.periods.push({ from: Date.now(), to: 0, role: status.role, term: status.term, leader: status.leader });
  }

  #onLog({ last: [index, term], durable, commit, turns }) {
    for (const termEnd of turns) this.termEnds.push(termEnd);
    // After a truncation, earlier terms must end before the new last entry.
    this.termEnds = this.termEnds.map(([end, of]) => [of < term ? Math.min(end, index - 1) : end, of]).slice(-200);
    Object.assign(this.status, { last: index, lastTerm: term, durable, commit });
  }

  #onSample(sample) {
    if (this.samples.length > 0 && sample.at <= this.samples.at(-1).at) return;
    this.samples = trimmed([...this.samples, sample]);
  }

  #onMessages(direction, peer, count) {
    const now = Date.now();
    const traffic = this.traffic.get(peer) ?? { sentAt: 0, sendingSince: 0, receivedAt: 0, received: 0 };
    if (direction === 'sent') {
      if (now - traffic.sentAt > LINK_TIMEOUT_MILLIS) traffic.sendingSince = now;
      traffic.sentAt = now;
    } else {
      traffic.receivedAt = now;
      traffic.received += count;
    }
    this.traffic.set(peer, traffic);
  }

  /** Returns the term of a log entry, as far as the recorded term boundaries show it. */
  termAt(index) {
    const termEnd = this.termEnds.find(([end]) => end >= index);
    return termEnd ? termEnd[1] : this.status.lastTerm;
  }
}

const trimmed = list => {
  const oldest = Date.now() - RETENTION_MILLIS;
  const first = list.findIndex(item => item.at >= oldest);
  return first > 0 ? list.slice(first) : list;
};

/** The winner, time and votes of each election. */
export class Elections {
  #terms = new Map();

  reset() { this.#terms.clear(); }

  voted(term, voter, candidate, at) { this.#forTerm(term, at).votes.set(voter, candidate); }

  won(term, leader, at) {
    const election = this.#forTerm(term, at);
    election.leader = leader;
    election.wonAt = Math.min(election.wonAt ?? at, at);
  }

  #forTerm(term, at) {
    if (!this.#terms.has(term)) this.#terms.set(term, { term, at, votes: new Map(), leader: null });
    const election = this.#terms.get(term);
    election.at = Math.min(election.at, at);
    if (this.#terms.size > 60) this.#terms.delete(Math.min(...this.#terms.keys()));
    return election;
  }

  /** The elections, newest first. */
  get list() { return [...this.#terms.values()].sort((a, b) => b.term - a.term); }
}

/** One group on all nodes. */
export class Group {
  nodes = new Map();
  elections = new Elections();
  name = '';

  /** The responsive leader with the highest term, or null. */
  get leader() {
    const leaders = [...this.nodes.values()].filter(node => node.role === 'leader');
    return leaders.sort((a, b) => b.status.term - a.status.term)[0] ?? null;
  }

  /** 'good' if there is a leader and no node is down or halted, 'degraded' if one is, 'unavailable' without a leader. */
  get health() {
    if (!this.leader) return 'unavailable';
    return [...this.nodes.values()].some(node => !node.responsive || node.role === 'halted') ? 'degraded' : 'good';
  }

  get term() { return Math.max(0, ...[...this.nodes.values()].map(node => node.status?.term ?? 0)); }
  get last() { return Math.max(0, ...[...this.nodes.values()].map(node => (node.responsive && node.status?.last) || 0)); }
  get commit() { return Math.max(0, ...[...this.nodes.values()].map(node => node.status?.commit ?? 0)); }

  /**
   * Returns how far one of the leader's peers is behind, as {entries, isEstimate}, or null if that is unknown.
   * Until a peer replies to a new leader, the leader reports its whole log as the lag (see PeerStatus.isMatchKnown).
   * The lag is then estimated from the commit index that the peer itself last reported to this page.
   */
  lagOf(peer) {
    if (peer.match > 0 || peer.mode !== 'probe') return { entries: peer.lag, isEstimate: false };
    const reported = this.nodes.get(peer.id)?.status;
    return reported ? { entries: Math.max(0, this.leader.status.last - reported.commit), isEstimate: true } : null;
  }

  /** Whether messages from one node do not arrive at the other, although both are responsive. */
  isBroken(from, to) {
    const sender = this.nodes.get(from);
    const receiver = this.nodes.get(to);
    if (!sender?.responsive || !receiver?.responsive) return false;
    const sent = sender.traffic.get(to);
    if (!sent || Date.now() - sent.sentAt > LINK_TIMEOUT_MILLIS || Date.now() - sent.sendingSince < LINK_TIMEOUT_MILLIS) return false;
    return Date.now() - (receiver.traffic.get(from)?.receivedAt ?? 0) > LINK_TIMEOUT_MILLIS;
  }

  /** Committed entries per second over the retained samples: [{at, rate}]. */
  get rates() {
    const commits = new Map();
    for (const node of this.nodes.values()) {
      for (const { at, commit } of node.samples) {
        const second = Math.round(at / 1000);
        commits.set(second, Math.max(commits.get(second) ?? 0, commit));
      }
    }
    const seconds = [...commits.keys()].sort((a, b) => a - b);
    let highest = 0;
    let before = 0;
    return seconds.map(second => {
      const commit = Math.max(highest, commits.get(second));
      const rate = before ? (commit - highest) / (second - before) : 0;
      highest = commit;
      before = second;
      return { at: second * 1000, rate };
    }).slice(1);
  }

  reset(name) {
    this.name = name;
    this.elections.reset();
    for (const node of this.nodes.values()) node.reset();
  }
}
