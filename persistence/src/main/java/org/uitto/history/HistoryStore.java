package org.uitto.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.uitto.history.HistoryNotice.Added;
import org.uitto.history.HistoryNotice.Opened;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.internal.LogJournalActor;

/**
 * Stores pages of events in a Pekko journal for the retention period, and looks them up. Each page is one journal
 * event. On start it reads only the last page.
 *
 * <p>After a failure the state of the disk is unknown, so the store logs an error and stops. A new instance continues
 * after the last durable page.
 */
@InternalApi
public final class HistoryStore extends LogJournalActor {
    private static final long MAX_CHECK_MILLIS = Duration.ofHours(1).toMillis();

    /**
     * The parameters of a store.
     *
     * @param keep the retention period; empty to keep events forever
     * @param clock milliseconds since the epoch
     */
    public record HistorySetup(String persistenceId, Optional<Duration> keep, LongSupplier clock) {}

    /** Appends a page. The reply is {@link Added}; only one request may be in flight. */
    public record Add(EventPage page) implements NoSerializationVerificationNeeded {}

    /**
     * Requests events from {@code index} on. The result is a page with some of them, which starts later if there are no
     * older events, or empty if there are none. If the journal fails, the future fails or never completes.
     */
    public record Find(long index, CompletableFuture<Optional<EventPage>> found)
            implements NoSerializationVerificationNeeded {}

    /** Deletes all pages. The reply is {@link Opened}; no other write may be in flight. */
    public record Clear() implements NoSerializationVerificationNeeded {}

    /** Like {@link Find}, but the result is one stored page, not several that are joined. */
    record FindSingle(Find query) implements NoSerializationVerificationNeeded {}

    /**
     * Deletes all pages, after the queries so far are answered. No write may be in flight. There is no notice.
     *
     * @param deleted completes when the deletion is durable; never if the store stops
     */
    public record Purge(CompletableFuture<Void> deleted) implements NoSerializationVerificationNeeded {}

    private record PurgeUpTo(long sequenceNr, CompletableFuture<Void> deleted)
            implements NoSerializationVerificationNeeded {}

    /** Deletes all but the last {@code count} pages. */
    record KeepLast(int count) implements NoSerializationVerificationNeeded {}

    /** The last page was read. */
    private record LastPageRead(Optional<EventPage> page) implements NoSerializationVerificationNeeded {}

    private record DeleteOlder(long millis, long lastSequenceNr) implements NoSerializationVerificationNeeded {}

    private record DeleteBefore(long sequenceNr) implements NoSerializationVerificationNeeded {}

    private final HistorySetup setup;
    private final Consumer<HistoryNotice> owner;
    private final org.apache.pekko.actor.ActorRef search;
    /** Page times must not decrease, so that expired pages can be found by binary search. */
    private long lastTimeMillis;

    private long checkedMillis;
    private long deletedTo;

    private final List<PurgeUpTo> purges = new ArrayList<>();

    private HistoryStore(HistorySetup setup, Consumer<HistoryNotice> owner) {
        this.setup = setup;
        this.owner = owner;
        this.search = getContext()
                .watch(getContext()
                        .actorOf(JournalEventPageFinder.props(setup.persistenceId(), journalPluginId()), "search"));
    }

    /** Returns the persistence id under which {@code node} keeps the events of {@code group}. */
    public static String persistenceId(GroupId group, NodeId node) {
        return "uitto/" + group + "/events/" + node;
    }

    /** Returns the persistence id of the pages that wait to be appended to the store {@code persistenceId}. It also ends with the node id. */
    public static String pendingPersistenceId(String persistenceId) {
        return relatedPersistenceId(persistenceId, "pending");
    }

    /** Returns all persistence ids under which {@code node} may have pages of {@code group}. */
    public static List<String> persistenceIds(GroupId group, NodeId node) {
        String id = persistenceId(group, node);
        return List.of(id, pendingPersistenceId(id), relatedPersistenceId(id, "rewritten"));
    }

    /** Returns {@code persistenceId} with {@code name} inserted before the node id. */
    static String relatedPersistenceId(String persistenceId, String name) {
        int node = persistenceId.lastIndexOf('/') + 1;
        return persistenceId.substring(0, node) + name + "/" + persistenceId.substring(node);
    }

    /** Returns the props of a store that reports to {@code owner}. */
    public static Props props(HistorySetup setup, ActorRef<? super HistoryNotice> owner) {
        return notifying(setup, owner::tell);
    }

    /** Returns the props of a store that passes its notices to {@code owner}, on the store's thread. */
    public static Props notifying(HistorySetup setup, Consumer<HistoryNotice> owner) {
        return Props.create(HistoryStore.class, () -> new HistoryStore(setup, owner));
    }

    @Override
    public String persistenceId() {
        return setup.persistenceId();
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().match(RecoveryCompleted.class, _ -> open()).build();
    }

    private void open() {
        org.apache.pekko.actor.ActorRef self = getSelf();
        findFirst(Math.max(1, lastSequenceNr()), _ -> true)
                .whenComplete((last, failure) -> self.tell(
                        failure == null
                                ? new LastPageRead(last.map(JournalEventPageFinder.Located::page))
                                : PoisonPill.getInstance(), // The end of the history is unknown.
                        self));
    }

    private CompletionStage<Optional<JournalEventPageFinder.Located>> findFirst(
            long lowest, Predicate<EventPage> isWanted) {
        CompletableFuture<Optional<JournalEventPageFinder.Located>> found = new CompletableFuture<>();
        search.tell(new JournalEventPageFinder.First(lowest, lastSequenceNr(), isWanted, found), getSelf());
        return found;
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(LastPageRead.class, this::onOpened)
                .match(Terminated.class, _ -> getContext().stop(getSelf()))
                .match(Add.class, this::add)
                .match(Find.class, request -> find(request, true))
                .match(FindSingle.class, request -> find(request.query(), false))
                .match(Purge.class, this::purge)
                .match(PurgeUpTo.class, this::purgeUpTo)
                .match(KeepLast.class, request -> delete(new DeleteBefore(lastSequenceNr() - request.count() + 1)))
                .match(Clear.class, _ -> clear())
                .match(DeleteOlder.class, this::deleteOlder)
                .match(DeleteBefore.class, this::delete)
                .match(DeleteMessagesSuccess.class, this::onDeleted)
                .match(DeleteMessagesFailure.class, this::onDeleteFailure)
                .build();
    }

    private void onOpened(LastPageRead last) {
        lastTimeMillis = last.page().map(EventPage::timeMillis).orElse(0L);
        owner.accept(new Opened(last.page().map(EventPage::lastIndex).orElse(0L)));
        setup.keep().ifPresent(this::deleteExpired);
    }

    private void add(Add request) {
        // A clock that was ahead must not postpone the expiry of all later pages.
        boolean wasAhead = lastTimeMillis > setup.clock().getAsLong()
                && !request.page().events().isEmpty();
        EventPage page = wasAhead ? request.page() : request.page().notBefore(lastTimeMillis);
        lastTimeMillis = page.timeMillis();
        persistAsync(page.toBytes(), _ -> {
            owner.accept(new Added(page.lastIndex()));
            setup.keep().ifPresent(this::deleteExpired);
        });
    }

    private void find(Find request, boolean joinsPages) {
        search.tell(new JournalEventPageFinder.From(lastSequenceNr(), request, joinsPages), getSelf());
    }

    /** Waits for a query of its own, because a query that overlapped the deletion would report a gap. */
    private void purge(Purge request) {
        PurgeUpTo next = new PurgeUpTo(lastSequenceNr(), request.deleted());
        org.apache.pekko.actor.ActorRef self = getSelf();
        lastTimeMillis = 0;
        var _ = findFirst(lastSequenceNr() + 1, _ -> true).thenRun(() -> self.tell(next, self));
    }

    private void purgeUpTo(PurgeUpTo request) {
        if (request.sequenceNr() == 0) {
            request.deleted().complete(null);
        } else {
            purges.add(request);
            deleteMessages(request.sequenceNr());
        }
    }

    private void onDeleted(DeleteMessagesSuccess deleted) {
        purges.stream()
                .filter(each -> each.sequenceNr() <= deleted.toSequenceNr())
                .forEach(each -> each.deleted().complete(null));
        purges.removeIf(each -> each.deleted().isDone());
    }

    /** The reply does not wait for the deletion: pages that survive a crash are deleted again. */
    private void clear() {
        delete(new DeleteBefore(lastSequenceNr() + 1));
        owner.accept(new Opened(0));
    }

    /** Deletes expired pages, at intervals. The last page is kept because it records the last index. */
    private void deleteExpired(Duration keep) {
        long now = setup.clock().getAsLong();
        if (Math.abs(now - checkedMillis) < Math.min(MAX_CHECK_MILLIS, keep.toMillis() / 10)) {
            return;
        }
        checkedMillis = now;
        long oldest = now - keep.toMillis();
        long last = lastSequenceNr();
        org.apache.pekko.actor.ActorRef self = getSelf();
        // The pages before the first event have no time. Without them, a reader would take their range for expired
        // events.
        findFirst(1, page -> page.timeMillis() > 0).thenAccept(first -> {
            if (first.filter(found -> found.page().timeMillis() < oldest).isPresent()) {
                self.tell(new DeleteOlder(oldest, last), self);
            }
        });
    }

    private void deleteOlder(DeleteOlder request) {
        org.apache.pekko.actor.ActorRef self = getSelf();
        findFirst(1, page -> page.timeMillis() >= request.millis())
                .thenAccept(found -> self.tell(
                        new DeleteBefore(found.map(JournalEventPageFinder.Located::sequenceNr)
                                .orElse(request.lastSequenceNr())),
                        self));
    }

    private void delete(DeleteBefore request) {
        if (request.sequenceNr() - 1 > deletedTo) {
            deletedTo = request.sequenceNr() - 1;
            deleteMessages(deletedTo);
        }
    }

    private void onDeleteFailure(DeleteMessagesFailure failure) {
        deletedTo = 0;
        purges.forEach(each -> each.deleted().completeExceptionally(failure.cause()));
        purges.clear();
        journalLog().warning(failure.cause(), "Failed to delete expired events of history {}", persistenceId());
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        journalLog().error(cause, "Failed to open event history {}", persistenceId());
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        journalLog().error(cause, "Failed to write to event history {}", persistenceId());
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        journalLog().error(cause, "Failed to write to event history {}", persistenceId());
        getContext().stop(getSelf());
    }
}
