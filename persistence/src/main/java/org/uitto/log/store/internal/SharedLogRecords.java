package org.uitto.log.store.internal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Writes what a node's journal records about shared logs, besides their data. No other actor may use the same persistence id meanwhile. */
public final class SharedLogRecords extends LogJournalActor {
    /** Precedes the name of a log that leaves the list. No group name has it. */
    private static final String REMOVED = "!";

    private final String persistenceId;
    private final Object event;
    private final Predicate<List<Object>> isNeeded;
    private final CompletableFuture<Void> done;
    private final List<Object> stored = new ArrayList<>();

    private SharedLogRecords(
            String persistenceId, Object event, Predicate<List<Object>> isNeeded, CompletableFuture<Void> done) {
        this.persistenceId = persistenceId;
        this.event = event;
        this.isNeeded = isNeeded;
        this.done = done;
    }

    /** Returns the persistence id of the list of a node's logs. Each event is a string; see {@link #apply}. */
    public static String listId(NodeId node) {
        return "uitto/cluster/shared-logs/" + node;
    }

    /** Applies an event of the list: the group name of a log, after {@link #REMOVED} if that was retired. */
    public static void apply(String event, Set<GroupId> logs) {
        if (event.startsWith(REMOVED)) {
            logs.remove(new GroupId(event.substring(REMOVED.length())));
        } else {
            logs.add(new GroupId(event));
        }
    }

    /** Returns the event that adds a log to the list, or removes it. */
    public static String eventFor(GroupId log, boolean isListed) {
        return isListed ? log.value() : REMOVED + log.value();
    }

    /** Returns an actor that adds a log to the list, or removes it, and stops. */
    public static Props setListed(NodeId node, GroupId log, boolean isListed, CompletableFuture<Void> done) {
        Predicate<List<Object>> differs = events -> {
            Set<GroupId> logs = new HashSet<>();
            events.forEach(each -> apply((String) each, logs));
            return logs.contains(log) != isListed;
        };
        return props(listId(node), eventFor(log, isListed), differs, done);
    }

    /** Returns an actor that adds the list to {@code logs}, and stops. It writes nothing, so it may run beside another one. */
    public static Props readList(NodeId node, Set<GroupId> logs, CompletableFuture<Void> done) {
        Predicate<List<Object>> never = events -> {
            events.forEach(each -> apply((String) each, logs));
            return false;
        };
        return props(listId(node), "", never, done);
    }

    /** Returns an actor that writes the {@link PartMarker} of a part, unless it is there or the type is being retired, and stops. */
    public static Props mark(String firstLogOfPart, CompletableFuture<Void> done) {
        PartMarker marker = new PartMarker();
        return props(
                firstLogOfPart,
                marker,
                events -> !events.contains(marker) && !events.contains(RETIREMENT_MARKER),
                done);
    }

    private static Props props(
            String persistenceId, Object event, Predicate<List<Object>> isNeeded, CompletableFuture<Void> done) {
        return Props.create(SharedLogRecords.class, () -> new SharedLogRecords(persistenceId, event, isNeeded, done));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, _ -> write())
                .matchAny(stored::add)
                .build();
    }

    private void write() {
        if (isNeeded.test(stored)) {
            persist(event, _ -> finish());
        } else {
            finish();
        }
    }

    private void finish() {
        getContext().stop(getSelf());
        done.complete(null);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> failed) {
        done.completeExceptionally(cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object failed, long seqNr) {
        done.completeExceptionally(cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object rejected, long seqNr) {
        getContext().stop(getSelf());
        done.completeExceptionally(cause);
    }
}
