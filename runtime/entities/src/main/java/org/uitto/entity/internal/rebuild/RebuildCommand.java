package org.uitto.entity.internal.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityPage;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The requests of rebuilds, repairs, inspections and exports. One that needs the event history is repeated until its reply is no longer pending. */
@AlwaysAdmitted
public sealed interface RebuildCommand<Command> extends EntityCommand<Command> {
    /** Requests the next ids from {@code slice} on, after {@code after} in that slice. */
    record ListEntities<Command>(int slice, Optional<String> after, ActorRef<Listing> replyTo)
            implements RebuildCommand<Command> {}

    /** Some ids of a group whose slices end before {@code endSlice}. */
    record Listing(EntityPage page, int endSlice) implements KryoSerializable {}

    /** Recomputes an entity's state, and stores it if {@code writes}. */
    record Rebuild<Command>(String entityId, boolean writes, ActorRef<Reply> replyTo)
            implements RebuildCommand<Command> {}

    /**
     * Requests an entity's state or a page of its events as JSON.
     *
     * @param from empty for the state
     * @param readerId distinguishes the readers of one entity
     * @param token that of an operator's login at the receiving node, or empty
     */
    record Inspect<Command>(
            String entityId, Optional<HistoryPosition> from, long readerId, String token, ActorRef<Reply> replyTo)
            implements RebuildCommand<Command> {
        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "Inspect[" + entityId + "]";
        }
    }

    /**
     * Requests a part of a page of JSON lines.
     *
     * @param readerId identifies the page among those that the leader keeps
     * @param offset the number of its characters that the reader has
     * @param token that of an operator's login at the receiving node, or empty
     */
    record Export<Command>(Selection selection, long readerId, int offset, String token, ActorRef<Chunk> replyTo)
            implements RebuildCommand<Command> {
        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "Export[" + readerId + "]";
        }
    }

    /**
     * Replaces an entity's state, or deletes the entity.
     *
     * @param json the new state; empty for a deletion
     * @param code that of the preview to commit; empty for a preview
     * @param token that of an operator's login at the receiving node, or empty
     */
    record Repair<Command>(
            String entityId, Optional<String> json, Optional<String> code, String token, ActorRef<RepairReply> replyTo)
            implements RebuildCommand<Command> {
        /** Omits the state and the token. */
        @Override
        public String toString() {
            return "Repair[" + entityId + "]";
        }
    }

    /**
     * The reply to {@link Repair}.
     *
     * @param text in a preview, the error of an entity that has failed
     * @param difference empty except in a preview, because the reply to a commit is stored
     * @param code a digest of the entity and the requested change
     */
    record RepairReply(Status status, String text, List<String> difference, String code) implements Response {}

    /** The data of which a page of an export holds a prefix. */
    sealed interface Selection extends KryoSerializable {}

    /** The states of those of these entities that exist. The ids are in the order of their slices. */
    record States(List<String> entityIds) implements Selection {}

    /** The events in an inclusive range of committed log entries. */
    record EventRange(long firstIndex, long lastIndex) implements Selection {}

    /** Rows of a view that the reader has found, but cannot deserialize. Each has an element in each list. */
    record Rows(List<String> entityIds, List<byte[]> keys, List<byte[]> values) implements Selection {}

    /** A reply whose status may ask for a repetition or a login. */
    interface Response extends KryoSerializable {
        Status status();

        String text();
    }

    /**
     * The reply to {@link Export}.
     *
     * @param pageId changes when a leader writes the page again, whose text may then differ
     * @param length the number of characters of the whole page
     * @param omissionCount how many of its lines have an error
     * @param next the position after the page: a number of ids, or a log index
     */
    record Chunk(Status status, String text, long pageId, int length, int omissionCount, long next)
            implements Response {
        static Chunk of(Reply reply) {
            return new Chunk(reply.status(), reply.text(), 0, 0, 0, 0);
        }

        Chunk withText(String other) {
            return new Chunk(status, other, pageId, length, omissionCount, next);
        }
    }

    /** The reply to {@link Rebuild} and {@link Inspect}. {@code next} is the position of the next page of events, if there is one. */
    record Reply(Status status, String text, Optional<HistoryPosition> next) implements Response {
        static Reply of(Status status, String text) {
            return new Reply(status, text, Optional.empty());
        }

        static Reply of(Throwable failure) {
            Throwable cause = ApplicationExceptionPolicy.contain(StageFailures.causeOf(failure));
            return of(
                    cause instanceof TimeoutException ? Status.UNAVAILABLE : Status.REFUSED,
                    ApplicationExceptionPolicy.describe(cause));
        }
    }

    /** The meaning of a {@link Reply}. */
    enum Status {
        PENDING,
        ABSENT,
        UNCHANGED,
        CHANGED,
        /** The text is one JSON value per line. */
        FOUND,
        /** The text is the reason. */
        REFUSED,
        /** No replica has served the events. The text is the error. */
        UNAVAILABLE,
        /** The text is the address of the node. */
        LOGIN_REQUIRED,
        /** The entity exists, but its recomputed state counts as deleted. */
        REMOVED
    }
}
