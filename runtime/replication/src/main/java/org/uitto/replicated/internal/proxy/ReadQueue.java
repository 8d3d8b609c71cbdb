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
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.RetrySchedule;
import org.uitto.replicated.internal.proxy.CommandPacker.Packed;

/**
 * The pending reads of one proxy, which any replica may serve (thesis §6.4). Each is sent to the nearest replica with
 * the index that the replica must have applied first. The {@link Consistency} levels differ only in where that index
 * comes from. One ReadIndex request is in flight at a time; reads that arrive meanwhile share the next.
 *
 * <p>Reads have no effect, so an overdue one is retried at another replica. Not thread-safe.
 */
final class ReadQueue {
    /** A ReadIndex request in flight, and the reads that wait for it. */
    private record IndexRequest(
            long ticket, ActorRef<ReplicaInput> leader, long askedAtNanos, List<PendingCommand> reads) {}

    /** The latest read index from the leader, and when it was requested. */
    private record KnownIndex(long index, long askedAtNanos) {}

    /**
     * A batch in flight, with its required index and its replica.
     *
     * @param contact the address of the replica; empty for the leader
     * @param isSearch whether another replica has refused its reads
     */
    private record SentReads(
            SentBatch batch, long minIndex, ActorRef<ReplicaInput> replica, String contact, boolean isSearch) {}

    private final ReplicaLocator locator;
    private final ProxySettings settings;
    private final CommandPacker packer;
    private final ActorRef<ProxyInput> returnAddress;
    private final RetryTimeouts timeouts;
    private final AdmissionControl admission;
    private final Predicate<ActorRef<ReplicaInput>> isReceivingFrom;

    private final RetrySchedule indexBackoff;
    private List<PendingCommand> needsIndex = new ArrayList<>();
    private Optional<IndexRequest> pendingRequest = Optional.empty();

    /** Whether the last tick has found {@link #pendingRequest} overdue. Its reads may all have timed out before. */
    private boolean wasRequestOverdue;

    private Optional<KnownIndex> knownIndex = Optional.empty();
    /** The reads that can be sent, by required index and then in arrival order. */
    private final TreeMap<Long, ArrayDeque<PendingCommand>> ready = new TreeMap<>();

    /** Like {@link #ready}, for the reads that are repeated at the next tick. */
    private final TreeMap<Long, ArrayDeque<PendingCommand>> paused = new TreeMap<>();

    private final List<SentReads> sent = new ArrayList<>();
    private final NearestReplica nearest;

    /** The address of the replica in this process, once it has replied to a read. Empty again after a ReadIndex request is overdue, because it may have stopped. */
    private Optional<String> localReplica = Optional.empty();

    /** The replica that a refused read was last sent to. It has probably served that read, so the next one tries it first. */
    private String alternative = "";

    private int waitingCount;
    private long nextTicket = 1;
    private long nextNumber = 1;
    private long nextAttempt = 1;

    /**
     * @param isReceivingFrom whether a large message from a replica's node is in transit; a retry elsewhere would only
     *     transfer it again
     */
    ReadQueue(
            ReplicaLocator locator,
            ProxySettings settings,
            CommandPacker packer,
            ActorRef<ProxyInput> returnAddress,
            RetryTimeouts timeouts,
            AdmissionControl admission,
            Predicate<ActorRef<ReplicaInput>> isReceivingFrom) {
        this.locator = locator;
        this.nearest = new NearestReplica(locator);
        this.settings = settings;
        this.packer = packer;
        this.returnAddress = returnAddress;
        this.timeouts = timeouts;
        this.admission = admission;
        this.isReceivingFrom = isReceivingFrom;
        this.indexBackoff = new RetrySchedule(settings.suspectAfter());
    }

    /** Returns the number of reads that are waiting to be sent. */
    int waitingCount() {
        return waitingCount;
    }

    boolean isIdle() {
        return waitingCount == 0 && sent.isEmpty();
    }

    /** Returns whether any waiting read needs the leader. */
    boolean needsLeader() {
        return pendingRequest.isPresent() || !needsIndex.isEmpty() || ready.containsKey(ReadBatch.BY_LEASE);
    }

    private int pendingCount() {
        return waitingCount
                + sent.stream().mapToInt(reads -> reads.batch().pendingCount()).sum();
    }

    /** Queues a read, or refuses it as overload. */
    void add(Consistency consistency, PendingCommand read) {
        if (!admission.admits(read, this::pendingCount)) {
            return;
        }
        waitingCount++;
        switch (consistency) {
            case Consistency.Local _ -> queue(0, read);
            case Consistency.After(ReadToken token) -> {
                read.token(token);
                queue(token.index(), read);
            }
            case Consistency.Lease _ -> queue(ReadBatch.BY_LEASE, read);
            case Consistency.BoundedStale(Duration atMost)
            when isFresh(atMost, read.acceptedAtNanos()) ->
                queue(knownIndex.orElseThrow().index(), read);
            case Consistency.BoundedStale _, Consistency.Linearizable _ -> needsIndex.add(read);
        }
    }

    private boolean isFresh(Duration atMost, long nowNanos) {
        return knownIndex
                .filter(index -> nowNanos - index.askedAtNanos() <= atMost.toNanos())
                .isPresent();
    }

    private void resumePaused() {
        paused.forEach((minIndex, reads) -> reads.forEach(read -> queue(minIndex, read)));
        paused.clear();
    }

    private void queue(long minIndex, PendingCommand read) {
        ready.computeIfAbsent(minIndex, _ -> new ArrayDeque<>()).add(read);
    }

    /**
     * Sends as many reads as possible.
     *
     * @param known the leader, if known
     */
    void flush(Optional<LeaderFinder.KnownLeader> known, long nowNanos) {
        Optional<ActorRef<ReplicaInput>> leader = known.map(found -> locator.at(found.contact()));
        leader.ifPresent(found -> requestIndex(known.get(), found, nowNanos));
        while (hasCapacity() && hasReady(nowNanos)) {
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

    /** Returns whether a read can be sent, apart from those whose result would come too late. */
    private boolean hasReady(long nowNanos) {
        while (!ready.isEmpty()) {
            ArrayDeque<PendingCommand> first = ready.firstEntry().getValue();
            int before = first.size();
            admission.dropLate(first, nowNanos);
            waitingCount -= before - first.size();
            if (!first.isEmpty()) {
                return true;
            }
            ready.pollFirstEntry();
        }
        return false;
    }

    /** A search for another replica may wait for one that is down, which must not delay other reads. */
    private boolean hasCapacity() {
        return sent.size() < settings.maxBatchesInFlight()
                || sent.stream().filter(reads -> !reads.isSearch()).count() < settings.maxBatchesInFlight();
    }

    private void requestIndex(LeaderFinder.KnownLeader known, ActorRef<ReplicaInput> leader, long nowNanos) {
        pendingRequest.filter(request -> !request.leader().equals(leader)).ifPresent(request -> {
            requeue(request);
            indexBackoff.reset(); // A new leader has not caused it.
        });
        if (pendingRequest.isEmpty() && !needsIndex.isEmpty()) {
            pendingRequest = Optional.of(new IndexRequest(nextTicket++, leader, nowNanos, needsIndex));
            needsIndex = new ArrayList<>();
            indexBackoff.attempted(nowNanos);
            GetReadIndex request =
                    new GetReadIndex(returnAddress, pendingRequest.get().ticket());
            if (localReplica.isPresent() && !locator.isLocal(leader)) {
                locator.ask(localReplica.get(), new ReplicaInput.GetReadIndexAsFollower(request, known.term(), leader));
            } else {
                leader.tell(request);
            }
        }
    }

    private void send(long minIndex, long nowNanos) {
        Refusals refusals = ready.firstEntry().getValue().element().refusals;
        if (!ready.firstEntry().getValue().element().hasNumber()) {
            nearest.returnIfDue(nowNanos); // Not for a repeated read, which may have been overdue there.
        }
        String contact =
                refusals == null ? nearest.contact() : untried(refusals).orElseGet(nearest::contact);
        alternative = refusals == null ? alternative : contact;
        take(minIndex, locator.at(contact), contact, nowNanos).ifPresent(batch -> locator.ask(contact, batch));
    }

    private void sendToLeader(ActorRef<ReplicaInput> leader, long nowNanos) {
        take(ReadBatch.BY_LEASE, leader, "", nowNanos).ifPresent(leader::tell);
    }

    /**
     * Removes and returns the next batch of reads that need {@code minIndex}; empty if none of them can be serialized.
     */
    private Optional<ReadBatch> take(long minIndex, ActorRef<ReplicaInput> to, String contact, long nowNanos) {
        ArrayDeque<PendingCommand> reads = ready.getOrDefault(minIndex, new ArrayDeque<>());
        int before = reads.size();
        // Refused queries are sent alone, because a replica may serve them and no other read.
        ArrayDeque<PendingCommand> refused = new ArrayDeque<>(0);
        while (!reads.isEmpty() && reads.element().refusals != null) {
            refused.add(reads.remove());
        }
        boolean isSearch = !refused.isEmpty();
        ArrayDeque<PendingCommand> next = isSearch ? refused : reads;
        packer.limitCount(admission.batchLimit(nowNanos));
        Optional<Packed> packed = locator.isLocal(to) ? Optional.of(packer.local(next)) : packer.serialized(next);
        refused.descendingIterator().forEachRemaining(reads::addFirst);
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
                if (read.refusals != null) {
                    // With a shared backoff, a few silent addresses would use up the timeout.
                    read.resetBackoff(read.refusals.onSent(contact));
                }
            }
            SentBatch batch = new SentBatch(nextAttempt++, 0, nowNanos, message.commands());
            admission.onSent(batch, message.commands(), !ready.isEmpty());
            sent.add(new SentReads(batch, minIndex, to, contact, isSearch));
            return new ReadBatch(
                    returnAddress,
                    batch.attempt(),
                    message.commands().getFirst().number(),
                    minIndex,
                    message.payload(),
                    true,
                    isSearch);
        });
    }

    /** Handles a read index from the leader, which is all that a request for a token has waited for. */
    void onReadIndex(long ticket, long index, ReadTokens tokens) {
        pendingRequest.filter(request -> request.ticket() == ticket).ifPresent(request -> {
            knownIndex = Optional.of(new KnownIndex(index, request.askedAtNanos()));
            for (PendingCommand read : request.reads()) {
                if (read.command() instanceof ReadTokens.Request forToken) {
                    waitingCount--;
                    tokens.onReadIndex(forToken, index);
                    read.replyHandler().replied(tokens.current());
                } else {
                    queue(index, read);
                }
            }
            pendingRequest = Optional.empty();
            indexBackoff.reset();
        });
    }

    /**
     * Removes and returns the read that {@code result} belongs to; empty if it is already complete. A reply to an
     * earlier attempt is valid too: that replica had the required index, and may just have taken longer than the retry
     * timeout.
     */
    Optional<PendingCommand> takeFor(CommandResult result) {
        for (SentReads reads : sent) {
            if (localReplica.isEmpty()
                    && reads.batch().attempt() == result.attempt()
                    && locator.own().equals(Optional.of(reads.contact()))
                    && locator.isLocal(reads.replica())) {
                localReplica = Optional.of(reads.contact());
            }
        }
        Optional<PendingCommand> latest = first(batch -> batch.take(result));
        Optional<PendingCommand> read = latest.isPresent() || result instanceof Failed
                ? latest
                : first(batch -> batch.takeNumber(result.number()));
        read.ifPresent(admission::onAnswered);
        return read;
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

    /** Returns whether this attempt was a batch of lease reads, which go to the leader. */
    boolean wentToLeader(long attempt) {
        return sent.stream()
                .anyMatch(reads -> reads.batch().attempt() == attempt && reads.minIndex() == ReadBatch.BY_LEASE);
    }

    /** Removes the batches whose reads are all complete. */
    void removeCompleted() {
        sent.removeIf(reads -> reads.batch().isComplete());
    }

    /** Returns the read that was sent with {@code number} and has no reply yet. */
    Optional<PendingCommand> peek(long number) {
        return first(batch -> batch.peek(number));
    }

    /**
     * Requeues a read for a view that its replica cannot serve.
     *
     * @param appliedIndex that of the replica
     * @return the failure of the read, once no replica is left
     */
    Optional<Failed> retryElsewhere(PendingCommand read, Failed refusal, long appliedIndex) {
        SentReads attempt = sent.stream()
                .filter(reads -> reads.batch().attempt() == refusal.attempt())
                .findFirst()
                .orElseThrow();
        Refusals refusals = read.refusals == null ? new Refusals(refusal) : read.refusals;
        read.refusals = refusals;
        refusals.onRefused(attempt.contact(), refusal);
        boolean isRefusedByAll = untried(refusals).isEmpty();
        if (isRefusedByAll && !refusals.isStarting()) {
            return Optional.of(refusals.failure(locator.contacts()));
        }
        waitingCount++;
        long minIndex = attempt.minIndex() == ReadBatch.BY_LEASE ? appliedIndex : attempt.minIndex();
        read.refusals = isRefusedByAll ? null : refusals;
        (isRefusedByAll ? paused : ready)
                .computeIfAbsent(minIndex, _ -> new ArrayDeque<>())
                .addFirst(read);
        return Optional.empty();
    }

    private Optional<String> untried(Refusals refusals) {
        return refusals.next(locator.contacts(), alternative);
    }

    /** Requeues a read that was refused by a node that is not the leader. */
    void retryAtLeader(PendingCommand read) {
        waitingCount++;
        queue(ReadBatch.BY_LEASE, read);
    }

    /**
     * Returns whether the leader is suspected to be down, because reads have waited too long for an index or for the
     * leader's reply. Call it after {@link #tick}, which requeues such reads.
     */
    boolean suspectsLeader(long nowNanos) {
        ArrayDeque<PendingCommand> byLease = ready.get(ReadBatch.BY_LEASE);
        return (!needsIndex.isEmpty() && (wasRequestOverdue || isLate(needsIndex.getFirst(), nowNanos)))
                || (byLease != null && isLate(byLease.getFirst(), nowNanos));
    }

    private boolean isLate(PendingCommand read, long nowNanos) {
        return nowNanos - read.acceptedAtNanos() >= settings.suspectAfter().toNanos();
    }

    /**
     * Retries an overdue ReadIndex request, and overdue reads at another replica. Returns the reads that have timed
     * out.
     */
    List<PendingCommand> tick(long nowNanos) {
        resumePaused();
        var _ = hasReady(nowNanos);
        wasRequestOverdue = pendingRequest.isPresent() && indexBackoff.isDue(nowNanos);
        if (wasRequestOverdue) {
            localReplica = Optional.empty();
            requeue(pendingRequest.orElseThrow());
        }
        List<SentReads> overdue = new ArrayList<>();
        sent.removeIf(reads -> isOverdue(reads, nowNanos) && overdue.add(reads));
        if (overdue.stream().anyMatch(reads -> reads.contact().equals(nearest.contact()))) {
            nearest.leave(nowNanos); // A slow leader or alternative is no reason to leave the nearest replica.
        }
        overdue.forEach(this::requeue);
        return takeTimedOut(nowNanos);
    }

    /** A batch whose results are arriving is not overdue, because each retry would make the replica send them all again. */
    private boolean isOverdue(SentReads reads, long nowNanos) {
        long lateNanos = nowNanos
                - reads.batch().sampleProgress(nowNanos)
                - admission.extraPatienceNanos(nowNanos)
                - RetrySchedule.nanosAfter(
                        settings.suspectAfter(), reads.batch().sendCount());
        return lateNanos >= RetryTimeouts.MAX_SUSPENSION_NANOS
                || (lateNanos >= 0 && !isReceivingFrom.test(reads.replica()));
    }

    private void requeue(IndexRequest lost) {
        needsIndex.addAll(0, lost.reads());
        pendingRequest = Optional.empty();
    }

    private void requeue(SentReads lost) {
        List<PendingCommand> reads = lost.batch().takePending();
        waitingCount += reads.size();
        ArrayDeque<PendingCommand> queue = ready.computeIfAbsent(lost.minIndex(), _ -> new ArrayDeque<>());
        for (int i = reads.size() - 1; i >= 0; i--) {
            queue.addFirst(reads.get(i));
        }
    }

    private List<PendingCommand> takeTimedOut(long nowNanos) {
        long limitNanos = settings.giveUpAfter().toNanos();
        Predicate<PendingCommand> isTimedOut =
                read -> timeouts.isTimedOut(read.acceptedAtNanos(), limitNanos, nowNanos);
        List<PendingCommand> timedOut = takeWaitingIf(isTimedOut);
        sent.forEach(reads -> timedOut.addAll(reads.batch().takeTimedOut(isTimedOut, limitNanos, nowNanos)));
        removeCompleted();
        return timedOut;
    }

    /** Removes and returns all reads. */
    List<PendingCommand> takeAll() {
        resumePaused();
        sent.forEach(this::requeue);
        sent.clear();
        return takeWaitingIf(_ -> true);
    }

    /** Removes and returns the chosen reads among those that wait to be sent. */
    List<PendingCommand> takeWaitingIf(Predicate<PendingCommand> chosen) {
        List<PendingCommand> takeFor = new ArrayList<>();
        List<Iterable<PendingCommand>> all = new ArrayList<>(ready.values());
        all.add(needsIndex);
        pendingRequest.ifPresent(request -> all.add(request.reads()));
        for (Iterable<PendingCommand> reads : all) {
            for (var each = reads.iterator(); each.hasNext(); ) {
                PendingCommand read = each.next();
                if (chosen.test(read)) {
                    each.remove();
                    takeFor.add(read);
                }
            }
        }
        waitingCount -= takeFor.size();
        ready.values().removeIf(ArrayDeque::isEmpty);
        return takeFor;
    }

    /** Discards the read indexes of a history that the proxy has left. The reads that used them ask for another. */
    void leaveHistory() {
        resumePaused();
        sent.forEach(this::requeue);
        sent.clear();
        nearest.reset(); // The nearest one may have been left only because its replies were from the new history.
        knownIndex = Optional.empty();
        pendingRequest.ifPresent(request -> needsIndex.addAll(request.reads()));
        pendingRequest = Optional.empty();
        indexBackoff.reset();
        ready.subMap(1L, ReadBatch.BY_LEASE)
                .values()
                .forEach(reads -> reads.removeIf(read -> read.token().isEmpty() && needsIndex.add(read)));
        ready.values().removeIf(ArrayDeque::isEmpty);
    }
}
