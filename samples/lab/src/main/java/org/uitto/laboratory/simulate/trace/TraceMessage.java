package org.uitto.laboratory.simulate.trace;

import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.AppendEntriesReply;
import org.uitto.core.PeerMessage.Conflict;
import org.uitto.core.PeerMessage.Heartbeat;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.PeerMessage.Matched;
import org.uitto.core.PeerMessage.RequestVote;
import org.uitto.core.PeerMessage.RequestVoteReply;

/**
 * A message in the trace format of etcd-io/raft.
 *
 * @param from the sender's number, as text
 * @param to the receiver's number, as text; the sender's own for a self-acknowledgement
 * @param entries the number of entries that it carries
 * @param logTerm the term at {@code index}, if that is the previous or the last entry
 * @param index the candidate's last entry in a vote request, the previous entry in an append request, and the
 *     acknowledged or rejected index in a response
 * @param commit the sender's commit index, at most the last entry that the receiver will have
 */
record TraceMessage(
        Type type,
        long term,
        String from,
        String to,
        int entries,
        long logTerm,
        long index,
        long commit,
        boolean reject,
        long rejectHint) {
    /** The message types, each with the name used in its send and receive events. */
    enum Type {
        VOTE("MsgVote", "RequestVoteRequest"),
        VOTE_RESP("MsgVoteResp", "RequestVoteResponse"),
        APP("MsgApp", "AppendEntriesRequest"),
        APP_RESP("MsgAppResp", "AppendEntriesResponse"),
        HEARTBEAT("MsgHeartbeat", "AppendEntriesRequest"),
        HEARTBEAT_RESP("MsgHeartbeatResp", "AppendEntriesResponse");

        private final String text;
        private final String event;

        Type(String text, String event) {
            this.text = text;
            this.event = event;
        }

        String text() {
            return text;
        }

        String event() {
            return event;
        }

        boolean isResponse() {
            return event.endsWith("Response");
        }
    }

    /** Returns a leader's acknowledgement to itself that its log is durable up to {@code index}. */
    static TraceMessage ownEntries(String self, long term, long index) {
        return new TraceMessage(Type.APP_RESP, term, self, self, 0, 0, index, 0, false, 0);
    }

    /** Returns a candidate's acknowledgement to itself that its own vote is durable. */
    static TraceMessage ownVote(String self, long term) {
        return new TraceMessage(Type.VOTE_RESP, term, self, self, 0, 0, 0, 0, false, 0);
    }

    /**
     * Converts {@code message}; null if the format has no equivalent, as for pre-votes and hellos.
     *
     * @param stale whether it responds to a message of an earlier term, in which case a heartbeat is rejected like an
     *     append request
     */
    static @org.jspecify.annotations.Nullable TraceMessage of(
            PeerMessage message, String from, String to, boolean stale) {
        long term = message.term();
        return switch (message) {
            case RequestVote vote ->
                new TraceMessage(
                        Type.VOTE,
                        term,
                        from,
                        to,
                        0,
                        vote.lastLog().term(),
                        vote.lastLog().index(),
                        0,
                        false,
                        0);
            case RequestVoteReply reply ->
                new TraceMessage(Type.VOTE_RESP, term, from, to, 0, 0, 0, 0, !reply.granted(), 0);
            case AppendEntries append -> {
                int count = append.batches().stream()
                        .mapToInt(batch -> batch.payloads().count())
                        .sum();
                long commit = Math.min(append.commitIndex(), append.lastIndex());
                yield new TraceMessage(
                        Type.APP,
                        term,
                        from,
                        to,
                        count,
                        append.prev().term(),
                        append.prev().index(),
                        commit,
                        false,
                        0);
            }
            case Heartbeat heartbeat ->
                new TraceMessage(Type.HEARTBEAT, term, from, to, 0, 0, 0, heartbeat.commitIndex(), false, 0);
            case HeartbeatReply _ -> {
                Type type = stale ? Type.APP_RESP : Type.HEARTBEAT_RESP;
                yield new TraceMessage(type, term, from, to, 0, 0, 0, 0, stale, 0);
            }
            case AppendEntriesReply reply -> ofReply(reply, from, to);
            case PeerMessage.RequestPreVote _,
                    PeerMessage.RequestPreVoteReply _,
                    PeerMessage.InstallSnapshot _,
                    PeerMessage.TimeoutNow _,
                    PeerMessage.Hello _,
                    PeerMessage.HelloReply _ -> null;
        };
    }

    private static TraceMessage ofReply(AppendEntriesReply reply, String from, String to) {
        if (reply.outcome() instanceof Matched matched) {
            return new TraceMessage(Type.APP_RESP, reply.term(), from, to, 0, 0, matched.matchIndex(), 0, false, 0);
        } else if (reply.outcome() instanceof Conflict conflict) {
            long hint = conflict.hint().index();
            return new TraceMessage(
                    Type.APP_RESP,
                    reply.term(),
                    from,
                    to,
                    0,
                    conflict.hint().term(),
                    conflict.prevIndex(),
                    0,
                    true,
                    hint);
        }
        throw new IllegalStateException("The trace format does not support rejoining nodes: " + reply);
    }

    /** Returns the fields that the specification compares. It ignores the hints of a rejection. */
    TraceMessage normalized() {
        return reject && type == Type.APP_RESP ? new TraceMessage(type, term, from, to, 0, 0, 0, 0, true, 0) : this;
    }

    String json() {
        return "{\"type\":\"" + type.text() + "\",\"term\":" + term + ",\"from\":\"" + from + "\",\"to\":\"" + to
                + "\",\"entries\":" + entries + ",\"logTerm\":" + logTerm + ",\"index\":" + index + ",\"commit\":"
                + commit + ",\"vote\":\"0\",\"reject\":" + reject + ",\"rejectHint\":" + rejectHint + "}";
    }
}
