package org.uitto.replicated.internal.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.SizeLimit;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.Backoff;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandPayload;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.Sending;
import org.uitto.replicated.internal.protocol.ReplicaInput.SerializedCommands;
import org.uitto.replicated.internal.proxy.CommandPacker.Packed;

/**
 * The commands of one proxy that have no answer: those that wait to be sent, and those that were. It numbers them in a session
 * (thesis §6.3). What a lost leader has not answered is sent to the next one, under the same number: it takes effect once, and gets
 * its first reply. Not thread-safe.
 */
final class Commands {
    /** How many waiting commands make a message that it is worth sending at once. */
    private static final int ENOUGH_GATHERED = 1024;

    private final String group;
    private final ProxySettings settings;
    private final CommandPacker packer;
    private final ActorRef<ProxyInput> returnAddress;
    private final Backoff sessionRequest;
    private final LargeMessages messages;
    private final RetryTimeouts patience;
    private SizeLimit largest;
    private Optional<ActorRef<ReplicaInput>> latestLeader = Optional.empty();

    // In the order of their numbers; those that were sent before come first.
    private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();
    private final List<SentBatch> sent = new ArrayList<>();
    private Optional<Long> session = Optional.empty();
    private long latestTerm;
    private long nextNumber = 1;
    private long nextAttempt = 1;

    /**
     * None yet.
     *
     * @param group the name of the replicated actor, for messages
     * @param messages the way to other nodes
     */
    Commands(
            String group,
            ProxySettings settings,
            CommandPacker packer,
            ActorRef<ProxyInput> returnAddress,
            LargeMessages messages) {
        this.group = group;
        this.settings = settings;
        this.packer = packer;
        this.returnAddress = returnAddress;
        this.sessionRequest = new Backoff(settings.suspectAfter());
        this.messages = messages;
        this.patience = new RetryTimeouts(() -> messages.isComing(returnAddress)
                || latestLeader
                        .filter(leader -> messages.waitingFor(leader) > 0)
                        .isPresent());
        this.largest = packer.limit();
    }

    /** How long answers are waited for. */
    RetryTimeouts patience() {
        return patience;
    }

    /** The group takes commands that are larger than a message. */
    void takesPieces() {
        largest = messages.atLeast(packer.limit());
    }

    void add(PendingCommand command) {
        waiting.add(command);
    }

    /** How many wait to be sent. */
    int waitingCount() {
        return waiting.size();
    }

    boolean isIdle() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    /** Whether any may be sent, given a leader. */
    boolean canGo() {
        return !waiting.isEmpty() && sent.size() < settings.maxBatchesInFlight();
    }

    /** Whether so many may be sent that nothing is won by waiting for more. */
    boolean isWorthSending() {
        return waiting.size() >= ENOUGH_GATHERED && canGo() && session.isPresent();
    }

    /**
     * Sends what can be sent, or first asks for a session.
     *
     * @param leader the replica that leads {@code term}
     * @param isLocal whether it is in this process
     */
    void flush(ActorRef<ReplicaInput> leader, boolean isLocal, long term, long nowNanos) {
        if (waiting.isEmpty()) {
            return;
        } else if (session.isPresent()) {
            latestLeader = Optional.of(leader);
            send(leader, isLocal, term, session.get(), nowNanos);
        } else if (sessionRequest.isDue(nowNanos)) {
            sessionRequest.attempted(nowNanos);
            leader.tell(new OpenSession(returnAddress));
        }
    }

    private void send(ActorRef<ReplicaInput> leader, boolean isLocal, long term, long inSession, long nowNanos) {
        while (canGo() && firstNumberWaiting() - firstUnanswered() < Sending.MAX_AHEAD && isWayFree(leader)) {
            Optional<Packed> packed =
                    isLocal ? Optional.of(packer.local(waiting)) : packer.serialized(waiting, largest);
            if (packed.isPresent()) {
                List<PendingCommand> commands = packed.get().commands();
                boolean again = false;
                for (PendingCommand command : commands) {
                    again |= command.isInDoubt();
                    if (!command.hasNumber()) {
                        command.number(nextNumber++);
                    }
                    command.sent(inSession, term);
                }
                SentBatch batch = new SentBatch(nextAttempt++, term, nowNanos, commands);
                sent.add(batch);
                Sending sending = new Sending(
                        inSession, term, batch.attempt(), commands.get(0).number(), firstUnanswered(), again, true);
                CommandPayload payload = packed.get().payload();
                int lengthBytes = payload instanceof SerializedCommands serialized
                        ? serialized.bytes().length()
                        : 0;
                // In order: a leader takes none that another has overtaken.
                messages.tellInOrder(
                        leader, new CommandBatch(returnAddress, sending, payload), lengthBytes, batch.attempt());
            }
        }
    }

    /** Whether what was sent to {@code leader} and given up since is not on its way still. */
    private boolean isWayFree(ActorRef<ReplicaInput> leader) {
        return messages.waitingFor(leader) < settings.maxBatchesInFlight();
    }

    /** The lowest number without an answer; all before it are done with. */
    private long firstUnanswered() {
        long first = firstNumberWaiting();
        for (SentBatch batch : sent) {
            first = Math.min(first, batch.firstUnanswered());
        }
        return first;
    }

    private long firstNumberWaiting() {
        return waiting.isEmpty() || !waiting.element().hasNumber()
                ? nextNumber
                : waiting.element().number();
    }

    /** The command that {@code answer} is for, unless it was answered before or sent again since. */
    Optional<PendingCommand> taken(Answer answer) {
        for (SentBatch batch : sent) {
            Optional<PendingCommand> command = batch.take(answer);
            if (command.isPresent()) {
                return command;
            }
        }
        return answer.attempt() == Answer.ANY_ATTEMPT ? takenFromWaiting(answer.number()) : Optional.empty();
    }

    /** An earlier leader has answered after all, before the command was sent to the next one. */
    private Optional<PendingCommand> takenFromWaiting(long number) {
        for (PendingCommand command : waiting) {
            if (!command.isInDoubt() || command.number() > number) {
                break;
            } else if (command.number() == number) {
                waiting.remove(command);
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    /** What was answered in full is done with. */
    void forgetAnswered() {
        sent.removeIf(SentBatch::isAnswered);
    }

    /** Commands that are to be sent again wait, each in its place. What may have been handled can't go in another session. */
    void waitAgain(List<PendingCommand> commands) {
        if (commands.isEmpty()) {
            return;
        }
        List<PendingCommand> all = new ArrayList<>(waiting);
        for (PendingCommand command : commands) {
            if (command.isInDoubt() && !isOfThisSession(command) && !command.hasLeftSession()) {
                failForgotten(command);
            } else {
                all.add(command);
            }
        }
        all.sort(Comparator.comparingLong(command -> command.hasNumber() ? command.number() : Long.MAX_VALUE));
        waiting.clear();
        waiting.addAll(all);
    }

    private boolean isOfThisSession(PendingCommand command) {
        return session.filter(current -> current == command.session()).isPresent();
    }

    private void failForgotten(PendingCommand command) {
        command.asker()
                .failed(new ReplicationException.UnknownOutcome(
                        group + " has forgotten the session of this proxy while the command was under way"
                                + " (uitto.sessions.expire-after, uitto.sessions.max-count)"));
    }

    /** There is a leader of {@code term}: what was sent to an earlier one is sent again. */
    void isLed(long term) {
        if (term > latestTerm) {
            latestTerm = term;
            sessionRequest.reset();
        }
        waitAgain(takeBackIf(batch -> batch.term() < term));
    }

    private List<PendingCommand> takeBackIf(Predicate<SentBatch> inVain) {
        List<SentBatch> lost = sent.stream().filter(inVain).toList();
        sent.removeAll(lost);
        List<PendingCommand> takenBack = new ArrayList<>();
        lost.forEach(batch -> takenBack.addAll(batch.takeRest()));
        return takenBack;
    }

    /**
     * Prepares to send all unanswered commands to another history, whose log equals the former one up to {@code sharedIndex}. A session that
     * began within that part still deduplicates them. A later one does not exist there, and neither does any of its commands.
     */
    void leaveHistory(long sharedIndex) {
        List<PendingCommand> again = takeBackIf(batch -> true);
        latestTerm = 0;
        largest = packer.limit();
        if (session.filter(id -> id > sharedIndex).isPresent()) {
            Stream.concat(again.stream(), waiting.stream())
                    .filter(this::isOfThisSession)
                    .forEach(PendingCommand::leaveSession);
            session = Optional.empty();
        }
        waitAgain(again);
    }

    /** A session has begun. Returns whether it is of use: there may be one already. */
    boolean sessionOpened(long opened) {
        boolean isNeeded = session.isEmpty();
        session = session.or(() -> Optional.of(opened));
        return isNeeded;
    }

    /** The leader knows nothing of the session in which message {@code attempt} was sent, and has handled none of it. */
    void sessionUnknown(long attempt) {
        List<PendingCommand> again = takeBackIf(batch -> batch.attempt() == attempt);
        again.forEach(PendingCommand::notHandled);
        if (again.stream().anyMatch(this::isOfThisSession)) {
            session = Optional.empty();
            sessionRequest.reset();
            again.addAll(waiting);
            waiting.clear();
        }
        waitAgain(again);
    }

    /** Takes what has had no answer for too long. */
    List<PendingCommand> takeLate(long nowNanos) {
        patience.look(nowNanos);
        List<PendingCommand> late = new ArrayList<>();
        long limitNanos = settings.giveUpAfter().toNanos();
        while (!waiting.isEmpty() && patience.isOver(waiting.element().acceptedAtNanos(), limitNanos, nowNanos)) {
            late.add(waiting.remove());
        }
        sent.forEach(batch -> late.addAll(batch.takeLate(patience, limitNanos, nowNanos)));
        forgetAnswered();
        return late;
    }

    /** Has what is overdue sent again. Returns whether anything is. */
    boolean resendOverdue(long nowNanos) {
        List<PendingCommand> overdue = takeBackIf(batch -> patience.isOver(
                batch.sentAtNanos(), Backoff.nanosAfter(settings.resendAfter(), batch.sendings()), nowNanos));
        waitAgain(overdue);
        return !overdue.isEmpty();
    }

    /** Whether the leader that these commands went to, or are to go to, may be gone. */
    boolean isSentInVain(long nowNanos) {
        long patienceNanos = settings.suspectAfter().toNanos();
        return (!waiting.isEmpty() && session.isEmpty())
                || sent.stream().anyMatch(batch -> nowNanos - batch.sentAtNanos() >= patienceNanos);
    }
}
