package org.uitto.replicated.internal.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.SizeLimit;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.Acknowledgement;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.RetrySchedule;
import org.uitto.replicated.internal.proxy.CommandPacker.Packed;

/**
 * The pending commands of one proxy: those waiting to be sent, and those in flight. Numbers them within a session
 * (thesis §6.3). After a leader change, commands without a reply are retried under the same sequence number, so that
 * each takes effect once and gets its original reply. Results are passed on in the order of the commands, for each entity. Not thread-safe.
 */
final class CommandQueue {
    /** The number of waiting commands at which a batch is sent without further delay. */
    private static final int EAGER_BATCH_SIZE = 1024;

    /** The batch size while side effects wait for this proxy. A long queue of them on the leader would outlast retries and transfers. */
    private static final int ACKNOWLEDGED_BATCH_SIZE = 64;

    private record EarlyResult(PendingCommand command, CommandResult result) {}

    private final String group;
    private final ProxySettings settings;
    private final CommandPacker packer;
    private final ActorRef<ProxyInput> returnAddress;
    private final RetrySchedule sessionRequest;
    private final LargeMessages messages;
    private final RetryTimeouts timeouts;
    private final BatchThrottle throttle;
    private final AdmissionControl admission;
    private final BatchWindow sent;
    private SizeLimit maxCommandSize;
    private Optional<ActorRef<ReplicaInput>> latestLeader = Optional.empty();

    // In sequence number order; retries come first.
    private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();
    private final List<PendingCommand> failedAttempts = new ArrayList<>();

    /** The results that wait for those of earlier commands, by number. */
    private final TreeMap<Long, EarlyResult> early = new TreeMap<>();

    /** The numbers of the results that were passed on before those of earlier commands. */
    private final TreeSet<Long> overtaking = new TreeSet<>();

    private Optional<Long> session = Optional.empty();

    private long latestTerm;

    /** See {@link BatchHeader#mark}. No command that is sent with it was abandoned when it arrived. */
    private long mark;

    private boolean wasLeaderUnready;

    private @Nullable PendingCommand lastAnswered;
    private long nextNumber = 1;
    private long nextAttempt = 1;
    private long termOfLatestLeader;
    private long smallBatchesUntilNumber;
    private OptionalLong lastProgressNanos = OptionalLong.empty();

    /**
     * Creates an empty queue.
     *
     * @param group the name of the replicated actor, for error messages
     * @param messages the transport to other nodes
     * @param throttle decides when a batch may be sent
     */
    CommandQueue(
            String group,
            ProxySettings settings,
            CommandPacker packer,
            ActorRef<ProxyInput> returnAddress,
            LargeMessages messages,
            BatchThrottle throttle,
            AdmissionControl admission) {
        this.admission = admission;
        this.group = group;
        this.settings = settings;
        this.packer = packer;
        this.returnAddress = returnAddress;
        this.sessionRequest = new RetrySchedule(settings.suspectAfter());
        this.messages = messages;
        this.throttle = throttle;
        this.sent = new BatchWindow(settings.maxBatchesInFlight());
        this.timeouts = new RetryTimeouts(() -> messages.isComing(returnAddress)
                || latestLeader
                        .filter(leader -> messages.waitingFor(leader) > 0)
                        .isPresent());
        this.maxCommandSize = packer.limit();
    }

    /** Returns the timeout policy for replies. */
    RetryTimeouts timeouts() {
        return timeouts;
    }

    /** Raises the size limit, because the group accepts chunked commands. */
    void enableChunking() {
        maxCommandSize = messages.atLeast(packer.limit());
    }

    /** Sends commands with keys in the form of {@code version}, because the group has reached it. */
    void enableKeysOf(int version) {
        packer.setKeyVersion(Math.max(version, packer.keyVersion()));
    }

    void add(PendingCommand command) {
        if (!command.failIfAbandoned() && admission.admits(command, () -> waiting.size() + sent.pendingCount())) {
            waiting.add(command);
        }
    }

    /** Retries a command that the leader admits only with {@code newMark}, and the later ones, which have the outdated mark too. */
    void onFenced(PendingCommand command, long newMark) {
        command.notHandled();
        mark = newMark;
        retry(command); // Requeueing it also removes the abandoned commands.
        sent.takeAfter(command.number()).forEach(this::retry);
    }

    /** Returns the number of commands that are waiting to be sent. */
    int waitingCount() {
        return waiting.size();
    }

    /** Returns the commands that are waiting or in flight. */
    List<PendingCommand> pending() {
        List<PendingCommand> all = new ArrayList<>(waiting);
        sent.addPendingTo(all);
        early.values().forEach(each -> all.add(each.command()));
        return all;
    }

    boolean isIdle() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    /** Returns whether a batch can be sent, provided that a leader is known. */
    boolean canSend() {
        return !waiting.isEmpty() && !throttle.isWaiting() && (sent.hasCapacity() || isRetryAwaited());
    }

    /** Returns whether the next command is a retry that all batches in flight are queued behind on the leader. */
    private boolean isRetryAwaited() {
        return waiting.element().hasNumber() && waiting.element().number() == firstUnanswered();
    }

    /** Returns whether enough commands can be sent that waiting for more would gain nothing. */
    boolean hasFullBatch() {
        return waiting.size() >= EAGER_BATCH_SIZE && canSend() && session.isPresent();
    }

    /**
     * Sends as many commands as possible, or requests a session if there is none.
     *
     * @param leader the leader of {@code term}
     * @param isLocal whether the leader is in this process
     */
    void flush(ActorRef<ReplicaInput> leader, boolean isLocal, long term, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        } else if (session.isPresent()) {
            latestLeader = Optional.of(leader);
            termOfLatestLeader = term;
            send(leader, isLocal, term, session.get(), nowNanos);
        } else if (sessionRequest.isDue(nowNanos)) {
            sessionRequest.attempted(nowNanos);
            leader.tell(new OpenSession(returnAddress));
        }
    }

    private void send(ActorRef<ReplicaInput> leader, boolean isLocal, long term, long inSession, long nowNanos) {
        while (canSend()
                && firstNumberWaiting() - firstUnanswered() < BatchHeader.MAX_AHEAD
                && hasTransportCapacity(leader)
                && prepareBatch(nowNanos)
                && throttle.tryAcquire()) {
            Optional<Packed> packed =
                    isLocal ? Optional.of(packer.local(waiting)) : packer.serialized(waiting, maxCommandSize);
            if (packed.isPresent()) {
                List<PendingCommand> commands = packed.get().commands();
                boolean isRetry = false;
                for (PendingCommand command : commands) {
                    isRetry |= command.isInDoubt();
                    if (!command.hasNumber()) {
                        command.number(nextNumber++);
                    }
                    command.sent(inSession, term);
                }
                SentBatch batch = new SentBatch(nextAttempt++, term, nowNanos, commands);
                batch.whenComplete(throttle.onSent(commands.size() == 1 && sent.isEmpty()));
                admission.onSent(batch, commands, !waiting.isEmpty());
                sent.add(batch);
                BatchHeader header = new BatchHeader(
                        inSession,
                        term,
                        batch.attempt(),
                        commands.getFirst().number(),
                        firstUnanswered(),
                        isRetry,
                        true,
                        true,
                        commands.stream().anyMatch(PendingCommand::hasKey) ? mark : BatchHeader.NO_MARK);
                CommandPayload payload = packed.get().payload();
                messages.tellInOrder(
                        leader,
                        new CommandBatch(returnAddress, header, payload),
                        CommandPacker.lengthBytesOf(payload),
                        batch.attempt());
            }
        }
    }

    /** Returns whether a command is left for the next batch. */
    private boolean prepareBatch(long nowNanos) {
        admission.dropLate(waiting, nowNanos);
        int limit = admission.batchLimit(nowNanos);
        packer.limitCount(nextNumber < smallBatchesUntilNumber ? Math.min(limit, ACKNOWLEDGED_BATCH_SIZE) : limit);
        return !waiting.isEmpty();
    }

    /** Returns whether the transport has capacity; abandoned batches may still be queued for {@code leader}. */
    private boolean hasTransportCapacity(ActorRef<ReplicaInput> leader) {
        return messages.waitingFor(leader) < settings.maxBatchesInFlight();
    }

    /** Returns the lowest sequence number without a reply. All lower ones are complete. */
    long firstUnanswered() {
        long first = early.isEmpty() ? firstNumberWaiting() : Math.min(early.firstKey(), firstNumberWaiting());
        return Math.min(first, sent.firstUnanswered());
    }

    /** Returns which commands are complete. */
    Acknowledgement acknowledgementFor(long ofSession) {
        long first = firstUnanswered();
        BitSet later = new BitSet();
        overtaking.tailSet(first).forEach(number -> later.set((int) (number - first)));
        return new Acknowledgement(ofSession, first, later);
    }

    /** Returns a count that grows with each command that is complete. */
    long completedCount() {
        return firstUnanswered() + overtaking.size();
    }

    private long firstNumberWaiting() {
        return waiting.isEmpty() || !waiting.element().hasNumber()
                ? nextNumber
                : waiting.element().number();
    }

    /** Returns the replica that the latest commands were sent to, if it was the leader of {@code term}. */
    Optional<ActorRef<ReplicaInput>> leaderOf(long term) {
        return latestLeader.filter(_ -> term == termOfLatestLeader);
    }

    void onAcknowledgementRequested(ProxyInput.RequestAcknowledgement request) {
        if (request.holdsEffects()) {
            smallBatchesUntilNumber = nextNumber + 2 * ACKNOWLEDGED_BATCH_SIZE;
        } else {
            sent.onAcknowledgementRequested(request.number());
        }
    }

    /**
     * Passes the command of {@code result} to {@code onResult}, unless it has to wait for an earlier one; see {@link #releaseEarlyResults}.
     * Returns false if the command already has a result or was retried since.
     */
    boolean accept(CommandResult result, BiConsumer<PendingCommand, CommandResult> onResult) {
        if (result instanceof ProxyInput.Delayed call) {
            sent.onDelayed(call);
            return false;
        }
        PendingCommand command = takeFor(result).orElse(null);
        if (command == null) {
            return false;
        }
        lastAnswered = command;
        admission.onAnswered(command);
        boolean isFinal = result instanceof Failed failed
                ? failed.failure() == ProxyInput.Failure.REJECTED
                : !(result instanceof ProxyInput.Fenced);
        if (isFinal && (!failedAttempts.isEmpty() || result.number() > firstUnanswered())) {
            early.put(result.number(), new EarlyResult(command, result));
        } else {
            onResult.accept(command, result);
        }
        return true;
    }

    /** Marks a command that was passed on with a failure for a retry. */
    void retry(PendingCommand command) {
        failedAttempts.add(command);
    }

    /** Requeues the retries, and passes on the results that no earlier command delays any more. */
    void releaseEarlyResults(BiConsumer<PendingCommand, CommandResult> onResult) {
        requeue(failedAttempts);
        failedAttempts.clear();
        while (!early.isEmpty() && early.firstKey() == firstUnanswered()) {
            EarlyResult first = early.pollFirstEntry().getValue();
            onResult.accept(first.command(), first.result());
        }
        if (lastAnswered != null && !entitiesOf(lastAnswered).isEmpty()) {
            sent.onAnswered(lastAnswered.number());
            if (!early.isEmpty()) {
                releaseResultsOfOtherEntities(onResult);
            }
        }
        lastAnswered = null;
        if (!overtaking.isEmpty()) {
            overtaking.headSet(firstUnanswered()).clear();
        }
        sent.removeCompleted();
    }

    /** Passes on the results that only commands for other entities delay. Those refused by a split keep their order for the new group. */
    private void releaseResultsOfOtherEntities(BiConsumer<PendingCommand, CommandResult> onResult) {
        List<PendingCommand> numbered = new ArrayList<>(
                waiting.stream().takeWhile(PendingCommand::hasNumber).toList());
        sent.addPendingTo(numbered);
        early.values().forEach(each -> numbered.add(each.command()));
        numbered.sort(Comparator.comparingLong(PendingCommand::number));
        Set<String> delayed = new HashSet<>();
        for (PendingCommand command : numbered) {
            List<String> entities = entitiesOf(command);
            EarlyResult known = early.get(command.number());
            if (entities.isEmpty() || early.isEmpty()) {
                return;
            } else if (known == null
                    || (known.result() instanceof Failed failed && failed.code() == ErrorCode.SLICES_MOVED)
                    || !Collections.disjoint(delayed, entities)) {
                delayed.addAll(entities);
            } else {
                early.remove(command.number());
                overtaking.add(command.number());
                onResult.accept(command, known.result());
            }
        }
    }

    private static List<String> entitiesOf(PendingCommand command) {
        return switch (command.command()) {
            case Transact request -> request.participants();
            case ProcedureCall call -> List.of(call.mailbox());
            case Envelope envelope -> envelope.independentPart().map(List::of).orElse(List.of());
            case null, default -> List.of();
        };
    }

    /** Removes and returns the command of {@code result}. A committed result also counts for the next command to be retried. */
    private Optional<PendingCommand> takeFor(CommandResult result) {
        Optional<PendingCommand> command = sent.take(result);
        if (command.isPresent()) {
            return command;
        }
        PendingCommand next = waiting.peek();
        return result.attempt() == CommandResult.ANY_ATTEMPT
                        && next != null
                        && next.isInDoubt()
                        && next.number() == result.number()
                ? Optional.of(waiting.remove())
                : Optional.empty();
    }

    /** Discards early results, and returns their commands for a retry. */
    private List<PendingCommand> discardEarlyIf(Predicate<EarlyResult> isOutdated) {
        List<PendingCommand> discarded = early.values().stream()
                .filter(isOutdated)
                .map(EarlyResult::command)
                .toList();
        early.values().removeIf(isOutdated);
        return discarded;
    }

    /** Records that the group has completed a command. */
    void onProgress(long nowNanos) {
        lastProgressNanos = OptionalLong.of(nowNanos);
    }

    /** Returns since when {@code command} has waited without any progress of the group. */
    private long stalledSinceNanos(PendingCommand command) {
        long acceptedNanos = command.acceptedAtNanos();
        return acceptedNanos + Math.max(0, lastProgressNanos.orElse(acceptedNanos) - acceptedNanos);
    }

    /** Returns whether a shutdown that began at {@code startNanos} should still wait for a command. */
    boolean delaysShutdown(long startNanos, long nowNanos) {
        return pending().stream()
                .anyMatch(command -> command.acceptedAtNanos() - startNanos <= 0
                        && (!command.replyHandler().isAwaited()
                                || nowNanos - stalledSinceNanos(command) < ShutdownDrain.MAX_WAIT_FOR_ASKS.toNanos()));
    }

    /** Removes and returns all commands that have no result. */
    List<PendingCommand> takeUnanswered() {
        List<PendingCommand> all = sent.recallIf(_ -> true);
        all.addAll(waiting);
        waiting.clear();
        return all;
    }

    /**
     * Requeues commands for a retry, in sequence number order. A command that may have been handled fails if its
     * session has ended, because a retry could not be deduplicated.
     */
    private void requeue(List<PendingCommand> commands) {
        if (commands.isEmpty()) {
            return;
        }
        List<PendingCommand> all = new ArrayList<>(waiting);
        for (PendingCommand command : commands) {

            if (command.isInDoubt() && !isOfThisSession(command) && !command.hasLeftSession()) {
                failSessionLost(command);
            } else {
                all.add(command);
            }
        }
        all.removeIf(PendingCommand::failIfAbandoned);
        all.sort(Comparator.comparingLong(command -> command.hasNumber() ? command.number() : Long.MAX_VALUE));
        waiting.clear();
        waiting.addAll(all);
    }

    private boolean isOfThisSession(PendingCommand command) {
        return session.filter(current -> current == command.session()).isPresent();
    }

    private void failSessionLost(PendingCommand command) {
        command.replyHandler()
                .failed(ErrorCode.SESSION_EXPIRED.attachTo(
                        new ReplicationException.UnknownOutcome("The session of this proxy with " + group
                                + " expired or was evicted while the command was in flight"
                                + " (uitto.sessions.expire-after, uitto.sessions.max-count)")));
    }

    /** Handles a report that {@code term} has no leader that serves, as when the leader still waits for its state. */
    void onNoLeader(long term) {
        wasLeaderUnready |= term == latestTerm;
    }

    /** Handles a new leader of {@code term}: requeues the commands that were sent to earlier leaders. */
    void onLeader(long term) {
        if (term > latestTerm || wasLeaderUnready) {
            latestTerm = term;
            wasLeaderUnready = false;
            sessionRequest.reset();
            mark = 0;
            waiting.removeIf(PendingCommand::failIfAbandoned);
        }
        requeue(sent.recallIf(batch -> batch.term() < term));
        // An uncommitted result would not reflect what the new leader does with an earlier command.
        requeue(discardEarlyIf(
                each -> each.command().term() < term && each.result().attempt() != CommandResult.ANY_ATTEMPT));
    }

    /**
     * Prepares to send all unanswered commands to another history, whose log equals the former one up to {@code sharedIndex}. A session that
     * began within that part still deduplicates them. A later one does not exist there, and neither does any of its commands.
     */
    void leaveHistory(long sharedIndex) {
        List<PendingCommand> retries = sent.recallIf(_ -> true);
        retries.addAll(discardEarlyIf(_ -> true));
        latestTerm = 0;
        maxCommandSize = packer.limit();
        packer.setKeyVersion(0);
        if (session.filter(id -> id > sharedIndex).isPresent()) {
            Stream.concat(retries.stream(), waiting.stream())
                    .filter(this::isOfThisSession)
                    .forEach(PendingCommand::leaveSession);
            session = Optional.empty();
        }
        requeue(retries);
    }

    /** Handles a newly opened session. Returns whether it is used, which it is not if there already is one. */
    boolean onSessionOpened(long opened) {
        boolean isNeeded = session.isEmpty();
        session = session.or(() -> Optional.of(opened));
        return isNeeded;
    }

    /**
     * Handles the leader's reply that it does not know the session of batch {@code attempt}, and has handled none of
     * its commands.
     */
    void onSessionUnknown(long attempt) {
        List<PendingCommand> retries = sent.recallIf(batch -> batch.attempt() == attempt);
        retries.forEach(PendingCommand::notHandled);
        if (retries.stream().anyMatch(this::isOfThisSession)) {
            session = Optional.empty();
            sessionRequest.reset();
            retries.addAll(waiting);
            waiting.clear();
        }
        requeue(retries);
    }

    /** Removes and returns the commands that have timed out. */
    List<PendingCommand> takeTimedOut(long nowNanos) {
        timeouts.sampleTransfer(nowNanos);
        admission.dropLate(waiting, nowNanos);
        List<PendingCommand> timedOut = new ArrayList<>();
        long limitNanos = settings.giveUpAfter().toNanos();
        // A tell has no caller with a deadline, so it waits behind any backlog as it would in a mailbox.
        Predicate<PendingCommand> isTimedOut = command -> timeouts.isTimedOut(
                command.replyHandler().isAwaited() ? command.acceptedAtNanos() : stalledSinceNanos(command),
                limitNanos,
                nowNanos);
        if (!waiting.isEmpty() && nowNanos - waiting.element().acceptedAtNanos() >= limitNanos) {
            waiting.stream().filter(isTimedOut).forEach(timedOut::add);
            waiting.removeIf(isTimedOut);
        }
        timedOut.addAll(sent.takeTimedOut(isTimedOut, limitNanos, nowNanos));
        return timedOut;
    }

    /** Requeues the batches whose retry timeout has expired. Returns whether there were any. */
    boolean resendOverdue(long nowNanos) {
        List<PendingCommand> overdue = sent.recallIf(batch -> timeouts.isTimedOut(
                batch.sentAtNanos(), RetrySchedule.nanosAfter(settings.resendAfter(), batch.sendCount()), nowNanos));
        requeue(overdue);
        return !overdue.isEmpty();
    }

    /** Returns whether the leader is suspected to be down, because a batch or the session request has no reply. */
    boolean suspectsLeader(long nowNanos) {
        long suspectAfterNanos = settings.suspectAfter().toNanos();
        return (!waiting.isEmpty() && session.isEmpty())
                || sent.anyMatch(batch -> nowNanos - batch.sentAtNanos() >= suspectAfterNanos);
    }
}
