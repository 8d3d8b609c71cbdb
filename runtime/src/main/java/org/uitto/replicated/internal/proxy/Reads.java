package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.protocol.Backoff;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.proxy.CommandPacker.Packed;

/**
 * The reads of one proxy that any replica may answer (thesis §6.4): each is sent to the nearest replica with the index that it
 * must have applied before it answers. Where that index comes from is all that the levels of {@link Consistency} differ in. One
 * question for an index is under way at a time; what comes meanwhile shares the next.
 *
 * <p>Reads change nothing, so they are sent again to another replica when an answer is overdue. Not thread-safe.
 */
final class Reads {
    /** A read that waits for an index. */
    private record Asking(long ticket, long askedAtNanos, List<PendingCommand> reads) {}

    /** An index that the leader has said. */
    private record Known(long index, long askedAtNanos) {}

    /** What was sent with one index, and to whom. */
    private record SentReads(SentBatch batch, long minIndex, ActorRef<ReplicaInput> replica) {}

    private final ReplicaLocator locator;
    private final ProxySettings settings;
    private final CommandPacker packer;
    private final ActorRef<ProxyInput> returnAddress;
    private final RetryTimeouts patience;
    private final Predicate<ActorRef<ReplicaInput>> isAnswering;

    private final Backoff indexRequest;
    private List<PendingCommand> needsIndex = new ArrayList<>();
    private Optional<Asking> asking = Optional.empty();
    private Optional<Known> known = Optional.empty();
    /** What may be sent, by the index that it needs; in each the order in which it came. */
    private final TreeMap<Long, ArrayDeque<PendingCommand>> ready = new TreeMap<>();

    private final List<SentReads> sent = new ArrayList<>();
    private int replica;
    private int waitingCount;
    private long nextTicket = 1;
    private long nextNumber = 1;
    private long nextAttempt = 1;

    /** @param isAnswering whether something large is on its way here from the node of a replica: whoever is asked instead would send it too */
    Reads(
            ReplicaLocator locator,
            ProxySettings settings,
            CommandPacker packer,
            ActorRef<ProxyInput> returnAddress,
            RetryTimeouts patience,
            Predicate<ActorRef<ReplicaInput>> isAnswering) {
        this.locator = locator;
        this.settings = settings;
        this.packer = packer;
        this.returnAddress = returnAddress;
        this.patience = patience;
        this.isAnswering = isAnswering;
        this.indexRequest = new Backoff(settings.suspectAfter());
    }

    /** How many wait to be sent. */
    int waitingCount() {
        return waitingCount;
    }

    boolean isIdle() {
        return waitingCount == 0 && sent.isEmpty();
    }

    /** Whether a leader is needed for anything that waits. */
    boolean needsLeader() {
        return asking.isPresent() || !needsIndex.isEmpty() || ready.containsKey(ReadBatch.BY_LEASE);
    }

    /** Takes a read. */
    void add(Consistency consistency, PendingCommand read) {
        waitingCount++;
        if (consistency instanceof Consistency.Local) {
            queue(0, read);
        } else if (consistency instanceof Consistency.After after) {
            read.token(after.token());
            queue(after.token().index(), read);
        } else if (consistency instanceof Consistency.Lease) {
            queue(ReadBatch.BY_LEASE, read);
        } else if (consistency instanceof Consistency.BoundedStale bounded
                && isFresh(bounded.atMost(), read.acceptedAtNanos())) {
            queue(known.orElseThrow().index(), read);
        } else {
            needsIndex.add(read);
        }
    }

    private boolean isFresh(Duration atMost, long nowNanos) {
        return known.filter(index -> nowNanos - index.askedAtNanos() <= atMost.toNanos())
                .isPresent();
    }

    private void queue(long minIndex, PendingCommand read) {
        ready.computeIfAbsent(minIndex, added -> new ArrayDeque<>()).add(read);
    }

    /**
     * Sends what can be sent.
     *
     * @param leader if one is known
     */
    void flush(Optional<ActorRef<ReplicaInput>> leader, long nowNanos) {
        leader.ifPresent(found -> askForIndex(found, nowNanos));
        while (!ready.isEmpty() && sent.size() < settings.maxBatchesInFlight()) {
            long minIndex = ready.firstKey();
            if (minIndex != ReadBatch.BY_LEASE) {
                send(minIndex, nowNanos);
            } else if (leader.isPresent()) {
                sendToLeader(leader.get(), nowNanos);
            } else {
                return;
            }
        }
    }

    private void askForIndex(ActorRef<ReplicaInput> leader, long nowNanos) {
        if (asking.isEmpty() && !needsIndex.isEmpty()) {
            asking = Optional.of(new Asking(nextTicket++, nowNanos, needsIndex));
            needsIndex = new ArrayList<>();
            indexRequest.attempted(nowNanos);
            leader.tell(new GetReadIndex(returnAddress, asking.get().ticket()));
        }
    }

    private void send(long minIndex, long nowNanos) {
        String contact = nearest();
        take(minIndex, locator.at(contact), nowNanos).ifPresent(batch -> locator.ask(contact, batch));
    }

    private void sendToLeader(ActorRef<ReplicaInput> leader, long nowNanos) {
        take(ReadBatch.BY_LEASE, leader, nowNanos).ifPresent(leader::tell);
    }

    /** The first message of reads that need {@code minIndex}; empty if none of them can be carried. */
    private Optional<ReadBatch> take(long minIndex, ActorRef<ReplicaInput> to, long nowNanos) {
        ArrayDeque<PendingCommand> reads = ready.getOrDefault(minIndex, new ArrayDeque<>());
        int before = reads.size();
        Optional<Packed> packed = locator.isLocal(to) ? Optional.of(packer.local(reads)) : packer.serialized(reads);
        waitingCount -= before - reads.size();
        if (reads.isEmpty()) {
            ready.remove(minIndex);
        }
        return packed.map(message -> {
            for (PendingCommand read : message.commands()) {
                if (!read.hasNumber()) {
                    read.number(nextNumber++);
                }
                read.sent(0, 0);
            }
            SentBatch batch = new SentBatch(nextAttempt++, 0, nowNanos, message.commands());
            sent.add(new SentReads(batch, minIndex, to));
            return new ReadBatch(
                    returnAddress,
                    batch.attempt(),
                    message.commands().get(0).number(),
                    minIndex,
                    message.payload(),
                    true);
        });
    }

    /** This process's replica, as long as it answers; else any that does. */
    private String nearest() {
        List<String> all = new ArrayList<>(locator.contacts());
        locator.own().ifPresent(own -> {
            all.remove(own);
            all.add(0, own);
        });
        return all.get(replica % all.size());
    }

    /** The leader has said an index. */
    void onReadIndex(long ticket, long index) {
        asking.filter(question -> question.ticket() == ticket).ifPresent(question -> {
            known = Optional.of(new Known(index, question.askedAtNanos()));
            question.reads().forEach(read -> queue(index, read));
            asking = Optional.empty();
            indexRequest.reset();
        });
    }

    /**
     * The read that {@code answer} is for, unless it was answered before. Whether it was sent again since makes no difference to a reply:
     * whoever gave it had what the read needs, and may have worked on it for longer than others are waited for.
     */
    Optional<PendingCommand> taken(Answer answer) {
        Optional<PendingCommand> latest = first(batch -> batch.take(answer));
        return latest.isPresent() || answer instanceof Failed
                ? latest
                : first(batch -> batch.takeNumber(answer.number()));
    }

    private Optional<PendingCommand> first(Function<SentBatch, Optional<PendingCommand>> taking) {
        for (SentReads reads : sent) {
            Optional<PendingCommand> read = taking.apply(reads.batch());
            if (read.isPresent()) {
                return read;
            }
        }
        return Optional.empty();
    }

    /** Whether the reads of this attempt were sent to the leader as such. */
    boolean wentToLeader(long attempt) {
        return sent.stream()
                .anyMatch(reads -> reads.batch().attempt() == attempt && reads.minIndex() == ReadBatch.BY_LEASE);
    }

    /** What was answered in full is done with. */
    void forgetAnswered() {
        sent.removeIf(reads -> reads.batch().isAnswered());
    }

    /** Returns the read that was sent with {@code number} and has no answer yet. */
    Optional<PendingCommand> peek(long number) {
        return first(batch -> batch.peek(number));
    }

    /** Whoever was asked as the leader does not lead. */
    void askNextLeader(PendingCommand read) {
        waitingCount++;
        queue(ReadBatch.BY_LEASE, read);
    }

    /** Whether the leader that was asked for an index does not answer. */
    boolean isAskingInVain(long nowNanos) {
        return !needsIndex.isEmpty()
                && nowNanos - needsIndex.get(0).acceptedAtNanos()
                        >= settings.suspectAfter().toNanos();
    }

    /** Looks after what got lost: asks for the index again, and other replicas for answers. Returns what took too long. */
    List<PendingCommand> tick(long nowNanos) {
        asking.filter(question -> indexRequest.isDue(nowNanos)).ifPresent(question -> {
            needsIndex.addAll(0, question.reads());
            asking = Optional.empty();
        });
        List<SentReads> overdue = new ArrayList<>();
        sent.removeIf(reads -> isOverdue(reads, nowNanos) && overdue.add(reads));
        if (!overdue.isEmpty()) {
            replica++;
        }
        overdue.forEach(this::again);
        return overdue(nowNanos);
    }

    private boolean isOverdue(SentReads reads, long nowNanos) {
        long lateNanos = nowNanos
                - reads.batch().sentAtNanos()
                - Backoff.nanosAfter(settings.suspectAfter(), reads.batch().sendings());
        return lateNanos >= RetryTimeouts.MOST_NANOS || (lateNanos >= 0 && !isAnswering.test(reads.replica()));
    }

    private void again(SentReads lost) {
        List<PendingCommand> reads = lost.batch().takeRest();
        waitingCount += reads.size();
        ArrayDeque<PendingCommand> queue = ready.computeIfAbsent(lost.minIndex(), added -> new ArrayDeque<>());
        for (int i = reads.size() - 1; i >= 0; i--) {
            queue.addFirst(reads.get(i));
        }
    }

    private List<PendingCommand> overdue(long nowNanos) {
        long limitNanos = settings.giveUpAfter().toNanos();
        List<PendingCommand> late =
                takeWaitingIf(read -> patience.isOver(read.acceptedAtNanos(), limitNanos, nowNanos));
        sent.forEach(reads -> late.addAll(reads.batch().takeLate(patience, limitNanos, nowNanos)));
        forgetAnswered();
        return late;
    }

    /** Removes and returns the chosen reads among those that wait to be sent. */
    List<PendingCommand> takeWaitingIf(Predicate<PendingCommand> chosen) {
        List<PendingCommand> taken = new ArrayList<>();
        List<Iterable<PendingCommand>> all = new ArrayList<>(ready.values());
        all.add(needsIndex);
        asking.ifPresent(question -> all.add(question.reads()));
        for (Iterable<PendingCommand> reads : all) {
            for (var each = reads.iterator(); each.hasNext(); ) {
                PendingCommand read = each.next();
                if (chosen.test(read)) {
                    each.remove();
                    taken.add(read);
                }
            }
        }
        waitingCount -= taken.size();
        ready.values().removeIf(ArrayDeque::isEmpty);
        return taken;
    }

    /** Discards the read indexes of a history that the proxy has left. The reads that used them ask for another. */
    void leaveHistory() {
        sent.forEach(this::again);
        sent.clear();
        known = Optional.empty();
        asking.ifPresent(question -> needsIndex.addAll(question.reads()));
        asking = Optional.empty();
        indexRequest.reset();
        ready.subMap(1L, ReadBatch.BY_LEASE)
                .values()
                .forEach(reads -> reads.removeIf(read -> read.token().isEmpty() && needsIndex.add(read)));
        ready.values().removeIf(ArrayDeque::isEmpty);
    }
}
