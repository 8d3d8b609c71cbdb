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
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.pieces.PatientAsk;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.protocol.PageOrigin;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderIs;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexIs;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.SourcedPage;

/**
 * Reads committed events from this node's own replica, or else from whichever other has them, and stays there as long as that answers and has
 * what others have. For one reader at a time.
 */
public final class LocalFirstEventPages implements EventPages {
    /** A replica that has nothing to tell says so after a second. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * Whom it asks.
     *
     * @param contacts where replicas of the group may be
     * @param replicas the one that may be at a contact
     * @param learns is told where the group says that its members are
     * @param own this node's replica, as long as there is one
     * @param ownContact where this node is; empty if it hosts no replica
     * @param giveUpAfter how long nobody may answer
     */
    public record PagesSetup(
            ActorSystem<?> system,
            GroupId group,
            Supplier<List<String>> contacts,
            Function<String, ActorSelection> replicas,
            Consumer<List<String>> learns,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Optional<String> ownContact,
            Duration giveUpAfter) {}

    private final PagesSetup setup;
    private final Platform platform;
    private final ReaderHistory history = new ReaderHistory();
    private final AtomicInteger witnesses = new AtomicInteger();
    private volatile Optional<String> preferred = Optional.empty();

    /** Whether the last replica that was asked had nothing more. */
    private volatile boolean isAtEnd;

    /** Creates a reader. */
    public LocalFirstEventPages(PagesSetup setup) {
        this.setup = setup;
        this.platform = Platform.of(setup.system());
    }

    private long deadlineNanos() {
        return platform.nanoTime() + setup.giveUpAfter().toNanos();
    }

    private boolean isOver(long deadlineNanos) {
        return platform.nanoTime() - deadlineNanos >= 0;
    }

    @Override
    public CompletionStage<EventPage> from(long index) {
        return new Round(index, deadlineNanos()).next();
    }

    @Override
    public PageOrigin origin() {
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

    /** Asks one replica after the other. */
    private final class Round {
        private final long index;
        private final long deadline;
        private final Iterator<String> left;
        private boolean isSilent; // Whether somebody has not answered.
        private Optional<EventPage> oldest = Optional.empty();

        Round(long index, long deadline) {
            this.index = index;
            this.deadline = deadline;
            this.left = candidates().iterator();
        }

        CompletionStage<EventPage> next() {
            if (!left.hasNext()) {
                return over();
            }
            String contact = left.next();
            Optional<Witness> witness = isAtEnd ? witness(contact, index) : Optional.empty();
            return ask(contact, index)
                    .<CompletionStage<EventPage>>handle((reply, failure) -> {
                        if (failure != null || !history.accepts(contact, reply.origin())) {
                            isSilent |= failure != null || !reply.origin().isCurrent();
                            return next();
                        } else if (history.isBeyondRequired(
                                reply.origin(), reply.page().lastIndex())) {
                            isSilent = true; // A restored node, or a history that this replica has yet to apply.
                            return next();
                        }
                        history.took(reply.origin());
                        EventPage page = reply.page();
                        if (page.lastIndex() < index && !reply.origin().isCurrent() && movesOn(false)) {
                            return CompletableFuture.completedFuture(EventPage.empty(index));
                        } else if (page.lastIndex() < index
                                && witness.isPresent()
                                && witness.get().hasMore(index)) {
                            preferred = Optional.of(witness.get().contact());
                            isAtEnd = false;
                            return new Round(index, deadline).next();
                        } else if (page.lastIndex() < index && oldest.isPresent()) {
                            return next(); // Others have cut their logs behind this index: it is this one that is
                            // behind.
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
                    .thenCompose(answer -> answer);
        }

        private CompletionStage<EventPage> over() {
            preferred = Optional.empty();
            if (oldest.isPresent() && !isSilent) {
                return CompletableFuture.completedFuture(oldest.get());
            } else if (oldest.isEmpty() && movesOn(true)) {
                return CompletableFuture.completedFuture(EventPage.empty(index));
            } else if (!isOver(deadline) && !candidates().isEmpty()) {
                return later().thenCompose(done -> new Round(index, deadline).next());
            }
            return oldest.map(CompletableFuture::completedFuture)
                    .orElseGet(() -> CompletableFuture.failedFuture(silence()));
        }
    }

    /** Moves to another history if there is one. The caller returns an empty page, so that the reader checks its position first. */
    private boolean movesOn(boolean isLastResort) {
        Optional<String> contact = history.moveOn(isLastResort);
        if (contact.isPresent()) {
            preferred = contact;
            isAtEnd = false;
        }
        return contact.isPresent();
    }

    /**
     * Another replica that is asked at the same time. One that has halted, or that nobody tells any more what is committed, says that there is
     * nothing just as one that has it all.
     */
    private record Witness(String contact, CompletableFuture<EventPage> answer) {
        /** Nobody waits for it: it may be gone. */
        boolean hasMore(long index) {
            EventPage page = answer.getNow(EventPage.empty(index));
            return page.firstIndex() > index || page.lastIndex() >= index;
        }
    }

    /** Each of the others has its turn. */
    private Optional<Witness> witness(String asked, long index) {
        List<String> others = candidates();
        others.remove(asked);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        String contact = others.get(Math.floorMod(witnesses.getAndIncrement(), others.size()));
        CompletableFuture<EventPage> answer = ask(contact, index)
                .thenApply(reply -> history.accepts(contact, reply.origin()) ? reply.page() : EventPage.empty(index))
                .exceptionally(silence -> EventPage.empty(index))
                .toCompletableFuture();
        return Optional.of(new Witness(contact, answer));
    }

    private TimeoutException silence() {
        return new TimeoutException("No replica of " + setup.group() + " has answered for "
                + setup.giveUpAfter().toMillis() + " ms, at any of "
                + setup.contacts().get());
    }

    private CompletionStage<Void> later() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        setup.system()
                .scheduler()
                .scheduleOnce(PAUSE, () -> over.complete(null), setup.system().executionContext());
        return over;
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

    private CompletionStage<SourcedPage> ask(String contact, long index) {
        Optional<ActorRef<ReplicaInput>> own = setup.own().get();
        if (own.isPresent() && setup.ownContact().equals(Optional.of(contact))) {
            return AskPattern.<ReplicaInput, Object>ask(
                            own.get(),
                            answer -> new GetEvents(index, answer.narrow(), true),
                            PATIENCE,
                            setup.system().scheduler())
                    // Else each page would get a thread of its own where there are two cores or fewer.
                    .thenApplyAsync(SourcedPage::of, setup.system().executionContext());
        }
        return PatientAsk.<Object>ask(
                        setup.system(),
                        setup.replicas().apply(contact),
                        answer -> new GetEvents(index, answer.narrow(), true),
                        PATIENCE)
                .thenApply(SourcedPage::of);
    }

    @Override
    public CompletionStage<Long> committedIndex() {
        return askLeader(new ArrayList<>(setup.contacts().get()), deadlineNanos());
    }

    /** Whoever does not lead says who does. */
    private CompletionStage<Long> askLeader(List<String> left, long deadline) {
        if (left.isEmpty()) {
            return isOver(deadline)
                    ? CompletableFuture.failedFuture(new TimeoutException("No leader of " + setup.group()
                            + " has answered for " + setup.giveUpAfter().toMillis() + " ms"))
                    : later().thenCompose(done ->
                            askLeader(new ArrayList<>(setup.contacts().get()), deadline));
        }
        String contact = left.remove(0);
        return Patterns.askWithReplyTo(
                        setup.replicas().apply(contact),
                        answer -> new GetReadIndex(Adapter.toTyped(answer), 1),
                        PATIENCE)
                .<CompletionStage<Long>>handleAsync(
                        (answer, failure) -> {
                            if (answer instanceof ReadIndexIs index) {
                                return CompletableFuture.completedFuture(index.index());
                            } else if (answer instanceof LeaderIs news) {
                                setup.learns().accept(news.members());
                                news.contact()
                                        .filter(leader -> left.remove(leader) || !leader.equals(contact))
                                        .ifPresent(leader -> left.add(0, leader));
                            }
                            return askLeader(left, deadline);
                        },
                        setup.system().executionContext())
                .thenCompose(answer -> answer);
    }
}
