package org.uitto.replicated.internal.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.VersionExchange;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.pieces.PatientAsk;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.EventPageWithSender.ReplicaFailedException;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEntityEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.VersionRequest;

/**
 * Reads committed events from the local replica, or else from any other that has them. Stays with a replica as long as
 * it replies and is not behind the others. Supports one reader at a time.
 */
public final class LocalFirstEventPages implements EventPageSource {
    /** A replica without new events replies after one second. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /**
     * The parameters of a reader.
     *
     * @param contacts the candidate addresses of the group's replicas
     * @param replicas selects the replica at an address
     * @param onMembers receives the member addresses that the group reports
     * @param own the local replica, while there is one
     * @param ownContact this node's address; empty if it hosts no replica
     * @param timeout how long to retry when no replica replies
     */
    public record PagesSetup(
            ActorSystem<?> system,
            GroupId group,
            Supplier<List<String>> contacts,
            Function<String, ActorSelection> replicas,
            Consumer<List<String>> onMembers,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Optional<String> ownContact,
            Duration timeout) {}

    private final PagesSetup setup;
    private final @Nullable String part;
    private final Platform platform;
    private final EventReaderLineageSelector history = new EventReaderLineageSelector();
    private final AtomicInteger crossCheckCount = new AtomicInteger();
    private volatile Optional<String> preferred = Optional.empty();

    /** Whether the last queried replica had no further events. */
    private volatile boolean isAtEnd;

    private volatile boolean requiresAllReplies;
    private volatile boolean expectsCommitted;
    private volatile VersionRequest versions = VersionRequest.NONE;

    private volatile Optional<String> entityId = Optional.empty();

    /** Creates a reader. */
    public LocalFirstEventPages(PagesSetup setup) {
        this(setup, null);
    }

    /** Creates a reader of one part of a shared log, unless {@code part} is null. */
    public LocalFirstEventPages(PagesSetup setup, @Nullable String part) {
        this.part = part;
        this.setup = setup;
        this.platform = Platform.of(setup.system());
    }

    private long deadlineNanos() {
        return platform.nanoTime() + setup.timeout().toNanos();
    }

    private boolean isExpired(long deadlineNanos) {
        return platform.nanoTime() - deadlineNanos >= 0;
    }

    @Override
    public CompletionStage<EventPage> from(long index) {
        return new Round(index, deadlineNanos()).next();
    }

    @Override
    public boolean hasReplicas() {
        return !candidates().isEmpty();
    }

    @Override
    public EventPageSenderInfo origin() {
        return history.followed();
    }

    @Override
    public void expectHistory(int id) {
        history.expect(id);
    }

    @Override
    public void requireHistory(Supplier<Lineage> own) {
        history.require(own);
    }

    @Override
    public void requireAllReplies() {
        requiresAllReplies = true;
    }

    @Override
    public void selectEntity(String id) {
        entityId = Optional.of(id);
    }

    @Override
    public void expectCommitted() {
        expectsCommitted = true;
    }

    @Override
    public void importClassVersions() {
        versions = VersionRequest.HASH;
    }

    /** Queries the replicas one after the other. */
    private final class Round {
        private final long index;
        private final long deadline;
        private final Iterator<String> remaining;
        private final List<String> missingReplies = new ArrayList<>();
        private final List<String> errors = new ArrayList<>();
        private Optional<EventPage> oldest = Optional.empty();

        Round(long index, long deadline) {
            this.index = index;
            this.deadline = deadline;
            this.remaining = candidates().iterator();
        }

        CompletionStage<EventPage> next() {
            if (!remaining.hasNext()) {
                return finish();
            }
            String contact = remaining.next();
            Optional<CrossCheck> crossCheck = isAtEnd ? crossCheck(contact, index) : Optional.empty();
            return ask(contact, index)
                    .<CompletionStage<EventPage>>handle((reply, failure) -> {
                        if (failure != null
                                && StageFailures.causeOf(failure) instanceof ReplicaFailedException failed) {
                            errors.add(contact + ": " + failed.getMessage());
                            return next();
                        } else if (failure != null || !history.accepts(contact, reply.origin())) {
                            if (failure != null || !reply.origin().isCurrent()) {
                                missingReplies.add(contact);
                            }
                            return next();
                        } else if (history.isBeyondRequired(
                                reply.origin(), reply.page().lastIndex())) {
                            // A restored node, or a history that this replica has yet to apply.
                            missingReplies.add(contact);
                            return next();
                        }
                        history.took(reply.origin());
                        EventPage page = reply.page();
                        if (page.lastIndex() < index && !reply.origin().isCurrent() && switchHistory(false)) {
                            return CompletableFuture.completedFuture(EventPage.empty(index));
                        } else if (page.lastIndex() < index
                                && crossCheck.isPresent()
                                && crossCheck.get().hasMore(index)) {
                            preferred = Optional.of(crossCheck.get().contact());
                            isAtEnd = false;
                            return new Round(index, deadline).next();
                        } else if (page.lastIndex() < index && (expectsCommitted || oldest.isPresent())) {
                            // Others have committed or even compacted this index, so it lags or is still starting.
                            if (requiresAllReplies) {
                                missingReplies.add(contact);
                            }
                            return next();
                        } else if (page.firstIndex() <= index) {
                            preferred = Optional.of(contact);
                            isAtEnd = page.lastIndex() < index;
                            return CompletableFuture.completedFuture(page);
                        } else if (oldest.isEmpty()
                                || page.firstIndex() < oldest.get().firstIndex()) {
                            oldest = Optional.of(page);
                        }
                        return next();
                    })
                    .thenCompose(response -> response);
        }

        private CompletionStage<EventPage> finish() {
            preferred = Optional.empty();
            if (!errors.isEmpty() && (missingReplies.isEmpty() || isExpired(deadline))) {
                // A replica that has failed may have the events, so a later page of another one shows no gap.
                return CompletableFuture.failedFuture(new IllegalStateException("No replica of " + setup.group()
                        + " can serve the events from log index " + index + ". See the logs of these nodes, and read"
                        + " again from the last offset: " + errors));
            } else if (oldest.isPresent() && missingReplies.isEmpty()) {
                return CompletableFuture.completedFuture(oldest.get());
            } else if (oldest.isEmpty() && switchHistory(true)) {
                return CompletableFuture.completedFuture(EventPage.empty(index));
            } else if (!isExpired(deadline) && !candidates().isEmpty()) {
                return delay().thenCompose(_ -> new Round(index, deadline).next());
            } else if (requiresAllReplies && oldest.isPresent()) {
                return CompletableFuture.failedFuture(new TimeoutException(
                        "Only the replicas at " + missingReplies + " may have them, and these are unavailable"));
            }
            return oldest.map(CompletableFuture::completedFuture)
                    .orElseGet(() -> CompletableFuture.failedFuture(noReply()));
        }
    }

    /** Moves to another history if there is one. The caller returns an empty page, so that the reader checks its position first. */
    private boolean switchHistory(boolean isLastResort) {
        Optional<String> contact = history.moveOn(isLastResort);
        if (contact.isPresent()) {
            preferred = contact;
            isAtEnd = false;
        }
        return contact.isPresent();
    }

    /**
     * A parallel query to a second replica. A replica that has halted or is cut off from the leader reports no new
     * events, just like one that is up to date.
     */
    private record CrossCheck(String contact, CompletableFuture<EventPage> response) {
        /** Does not wait for the reply, because that replica may be down. */
        boolean hasMore(long index) {
            EventPage page = response.getNow(EventPage.empty(index));
            return page.firstIndex() > index || page.lastIndex() >= index;
        }
    }

    /** Queries the other replicas in rotation. */
    private Optional<CrossCheck> crossCheck(String primary, long index) {
        List<String> others = candidates();
        others.remove(primary);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        String contact = others.get(Math.floorMod(crossCheckCount.getAndIncrement(), others.size()));
        CompletableFuture<EventPage> response = ask(contact, index)
                .thenApply(reply -> history.accepts(contact, reply.origin()) ? reply.page() : EventPage.empty(index))
                .exceptionally(_ -> EventPage.empty(index))
                .toCompletableFuture();
        return Optional.of(new CrossCheck(contact, response));
    }

    private TimeoutException noReply() {
        return new TimeoutException("No replica of " + setup.group() + " has replied within "
                + setup.timeout().toMillis() + " ms, at any of "
                + setup.contacts().get());
    }

    private CompletionStage<Void> delay() {
        CompletableFuture<Void> finish = new CompletableFuture<>();
        setup.system()
                .scheduler()
                .scheduleOnce(
                        RETRY_DELAY, () -> finish.complete(null), setup.system().executionContext());
        return finish;
    }

    private List<String> candidates() {
        List<String> all = new ArrayList<>();
        preferred.ifPresent(all::add);
        if (setup.own().get().isPresent()) {
            setup.ownContact().filter(own -> !all.contains(own)).ifPresent(all::add);
        }
        for (String contact : setup.contacts().get()) {
            if (!all.contains(contact) && !setup.ownContact().equals(Optional.of(contact))) {
                all.add(contact);
            }
        }
        return all;
    }

    private CompletionStage<EventPageWithSender> ask(String contact, long index) {
        Optional<ActorRef<ReplicaInput>> own = setup.own().get();
        if (own.isPresent() && setup.ownContact().equals(Optional.of(contact))) {
            return AskPattern.<ReplicaInput, Object>ask(
                            own.get(),
                            response -> request(index, response.narrow(), VersionRequest.NONE),
                            REQUEST_TIMEOUT,
                            setup.system().scheduler())
                    // Otherwise each page would get a new thread on machines with two cores or fewer.
                    .thenApplyAsync(EventPageWithSender::of, setup.system().executionContext());
        }
        ActorSelection replica = setup.replicas().apply(contact);
        return askRemote(replica, index, versions);
    }

    private CompletionStage<EventPageWithSender> askRemote(ActorSelection replica, long index, VersionRequest wanted) {
        return PatientAsk.<Object>ask(
                        setup.system(), replica, response -> request(index, response.narrow(), wanted), REQUEST_TIMEOUT)
                .thenApply(EventPageWithSender::of)
                .thenCompose(
                        reply -> reply.versionsHash() == 0 || importVersions(reply) || wanted == VersionRequest.CONTENT
                                ? CompletableFuture.completedFuture(reply)
                                : askRemote(replica, index, VersionRequest.CONTENT));
    }

    /** Returns whether this process now has the class versions of the sender. */
    private boolean importVersions(EventPageWithSender reply) {
        VersionExchange exchange = KryoCodec.get(setup.system()).versions().exchange();
        if (reply.versions().nonEmpty()) {
            exchange.importFrom(
                    new VersionExchange.Exported(reply.versionsHash(), reply.versions()),
                    setup.ownContact().isPresent());
        }
        return exchange.hasImported(reply.versionsHash());
    }

    private ReplicaInput request(long index, ActorRef<EventPage> replyTo, VersionRequest wanted) {
        if (part != null) {
            return new ReplicaInput.GetPartEvents(part, index, entityId.orElse(""), replyTo, wanted);
        }
        return entityId.<ReplicaInput>map(id -> new GetEntityEvents(index, id, replyTo, wanted))
                .orElseGet(() -> new GetEvents(index, replyTo, true, wanted));
    }

    @Override
    public CompletionStage<Long> committedIndex() {
        return askLeader(new ArrayList<>(setup.contacts().get()), deadlineNanos());
    }

    /** A follower redirects to the leader. */
    private CompletionStage<Long> askLeader(List<String> remaining, long deadline) {
        if (remaining.isEmpty()) {
            return isExpired(deadline)
                    ? CompletableFuture.failedFuture(new TimeoutException("No leader of " + setup.group()
                            + " has replied within " + setup.timeout().toMillis() + " ms"))
                    : delay().thenCompose(_ ->
                            askLeader(new ArrayList<>(setup.contacts().get()), deadline));
        }
        String contact = remaining.removeFirst();
        return Patterns.askWithReplyTo(
                        setup.replicas().apply(contact),
                        response -> new GetReadIndex(Adapter.toTyped(response), 1),
                        REQUEST_TIMEOUT)
                .<CompletionStage<Long>>handleAsync(
                        (response, _) -> {
                            if (response instanceof ReadIndexReply index) {
                                return CompletableFuture.completedFuture(index.index());
                            } else if (response instanceof LeaderInfo info) {
                                setup.onMembers().accept(info.members());
                                info.contact()
                                        .filter(leader -> remaining.remove(leader) || !leader.equals(contact))
                                        .ifPresent(leader -> remaining.add(0, leader));
                            }
                            return askLeader(remaining, deadline);
                        },
                        setup.system().executionContext())
                .thenCompose(response -> response);
    }
}
