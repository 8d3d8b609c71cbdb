package org.uitto.history;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.history.HistoryNotice.Added;
import org.uitto.history.HistoryNotice.Opened;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogStore;

/**
 * Keeps pages of events in a Pekko journal, for as long as they are to stay, and finds them again. One event of the journal is one page. It
 * reads nothing back when it starts but the last.
 *
 * <p>After a failure the state of the disk is unknown: the store says so in the log and stops. Another one goes on behind what is durable.
 */
public final class HistoryStore extends AbstractPersistentActor {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryStore.class);
    private static final long MAX_CHECK_MILLIS = Duration.ofHours(1).toMillis();

    /**
     * Where a store keeps pages, and for how long.
     *
     * @param keep how long events stay; empty for ever
     * @param clock milliseconds since 1970
     */
    public record HistorySetup(String persistenceId, Optional<Duration> keep, LongSupplier clock) {}

    /** Adds a page behind all others. Answered with {@link Added}; one at a time. */
    public record Add(EventPage page) implements NoSerializationVerificationNeeded {}

    /**
     * Asks for what is there from {@code index} on. Completed with some of it, by a page that begins later if there is nothing older, and by
     * none if there is nothing from there on. Fails if the journal can't tell, or is not completed at all.
     */
    public record Find(long index, CompletableFuture<Optional<EventPage>> found)
            implements NoSerializationVerificationNeeded {}

    /** The last page was read. */
    private record Last(Optional<EventPage> page) implements NoSerializationVerificationNeeded {}

    private record DeleteBefore(long sequenceNr) implements NoSerializationVerificationNeeded {}

    private final HistorySetup setup;
    private final ActorRef<? super HistoryNotice> owner;
    private final org.apache.pekko.actor.ActorRef search;
    /** Times rise from page to page, else it could not be found by halving which are old. */
    private long lastTimeMillis;

    private long checkedMillis;
    private long deletedTo;

    private HistoryStore(HistorySetup setup, ActorRef<? super HistoryNotice> owner) {
        this.setup = setup;
        this.owner = owner;
        this.search = getContext()
                .watch(getContext().actorOf(PageSearch.props(setup.persistenceId(), journalPluginId()), "search"));
    }

    /** Returns the persistence id under which {@code node} keeps the events of {@code group}. */
    public static String persistenceId(GroupId group, NodeId node) {
        return "uitto/" + group + "/events/" + node;
    }

    /** How to make a store that reports to {@code owner}. */
    public static Props props(HistorySetup setup, ActorRef<? super HistoryNotice> owner) {
        return Props.create(HistoryStore.class, () -> new HistoryStore(setup, owner));
    }

    @Override
    public String persistenceId() {
        return setup.persistenceId();
    }

    @Override
    public String journalPluginId() {
        // Called by the superclass's constructor, when no field of this class is set yet.
        return getContext().getSystem().settings().config().getString(LogStore.JOURNAL_SETTING);
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(RecoveryCompleted.class, completed -> open())
                .build();
    }

    private void open() {
        org.apache.pekko.actor.ActorRef self = getSelf();
        first(Math.max(1, lastSequenceNr()), page -> true)
                .whenComplete((last, failure) -> self.tell(
                        failure == null
                                ? new Last(last.map(PageSearch.Located::page))
                                : PoisonPill.getInstance(), // Nobody knows where to go on.
                        self));
    }

    private CompletionStage<Optional<PageSearch.Located>> first(long lowest, Predicate<EventPage> isWanted) {
        CompletableFuture<Optional<PageSearch.Located>> found = new CompletableFuture<>();
        search.tell(new PageSearch.First(lowest, lastSequenceNr(), isWanted, found), getSelf());
        return found;
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Last.class, this::opened)
                .match(Terminated.class, searchEnded -> getContext().stop(getSelf()))
                .match(Add.class, this::add)
                .match(Find.class, question -> search.tell(new PageSearch.From(lastSequenceNr(), question), getSelf()))
                .match(DeleteBefore.class, this::delete)
                .match(DeleteMessagesSuccess.class, deleted -> {}) // Nothing waits for it.
                .match(DeleteMessagesFailure.class, this::notDeleted)
                .build();
    }

    private void opened(Last last) {
        lastTimeMillis = last.page().map(EventPage::timeMillis).orElse(0L);
        owner.tell(new Opened(last.page().map(EventPage::lastIndex).orElse(0L)));
        setup.keep().ifPresent(this::deleteOld);
    }

    private void add(Add request) {
        // A clock that was ahead must not postpone the expiry of all later pages.
        boolean wasAhead = lastTimeMillis > setup.clock().getAsLong()
                && !request.page().events().isEmpty();
        EventPage page = wasAhead ? request.page() : request.page().notBefore(lastTimeMillis);
        lastTimeMillis = page.timeMillis();
        persistAsync(page.toBytes(), written -> {
            owner.tell(new Added(page.lastIndex()));
            setup.keep().ifPresent(this::deleteOld);
        });
    }

    /** Looks now and then which pages have been there for too long. The last one stays: it says how far the others went. */
    private void deleteOld(Duration keep) {
        long now = setup.clock().getAsLong();
        if (Math.abs(now - checkedMillis) < Math.min(MAX_CHECK_MILLIS, keep.toMillis() / 10)) {
            return;
        }
        checkedMillis = now;
        long oldest = now - keep.toMillis();
        long last = lastSequenceNr();
        org.apache.pekko.actor.ActorRef self = getSelf();
        first(1, page -> page.timeMillis() >= oldest)
                .thenAccept(found -> self.tell(
                        new DeleteBefore(
                                found.map(PageSearch.Located::sequenceNr).orElse(last)),
                        self));
    }

    private void delete(DeleteBefore request) {
        if (request.sequenceNr() - 1 > deletedTo) {
            deletedTo = request.sequenceNr() - 1;
            deleteMessages(deletedTo);
        }
    }

    private void notDeleted(DeleteMessagesFailure failure) {
        deletedTo = 0;
        LOG.warn(
                "Events kept as {} for longer than they are to stay were not deleted",
                persistenceId(),
                failure.cause());
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
        LOG.error("The events kept as {} can't be opened", persistenceId(), cause);
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long seqNr) {
        LOG.error("Events can't be kept as {}", persistenceId(), cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        LOG.error("Events can't be kept as {}", persistenceId(), cause);
        getContext().stop(getSelf());
    }
}
