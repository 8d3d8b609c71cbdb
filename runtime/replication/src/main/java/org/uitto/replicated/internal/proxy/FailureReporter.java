package org.uitto.replicated.internal.proxy;

import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.RejectedCommandLogger;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.proxy.Proxy.ProxySetup;
import org.uitto.text.internal.Durations;

/** Fails the commands and reads of a proxy, with an exception that explains the cause. Not thread-safe. */
final class FailureReporter {
    private final ActorContext<?> context;
    private final ProxySetup setup;
    private final ProxyLineageSelector history;
    private final RejectedCommandLogger rejections;
    private boolean isGroupOld;

    FailureReporter(ActorContext<?> context, ProxySetup setup, ProxyLineageSelector history) {
        this.context = context;
        this.setup = setup;
        this.history = history;
        this.rejections = new RejectedCommandLogger(context::getLog);
    }

    void failUnreadableReply(PendingCommand command, CodecException reason) {
        context.getLog().error("Cannot deserialize a reply from {}", setup.group(), reason);
        command.replyHandler()
                .failed(ErrorCode.NOT_SERIALIZABLE.attachTo(
                        command.isRead()
                                ? new ReplicationException.Rejected(
                                        "The reply to a read cannot be deserialized here: " + reason.getMessage())
                                : new ReplicationException.UnknownOutcome(
                                        "The command was handled, but its reply cannot be deserialized here: "
                                                + reason.getMessage())));
    }

    static ReplicationException rejection(Failed failed) {
        return failed.code().attachTo(exceptionFor(failed));
    }

    private static ReplicationException exceptionFor(Failed failed) {
        return switch (failed.code()) {
            case SLICES_MOVED -> new ReplicationException.SlicesMoved(failed.message());
            case OUTBOX_FULL -> new ReplicationException.OutboxFull(failed.message());
            case MEMORY_LIMIT -> new ReplicationException.MemoryLimitReached(failed.message());
            case KEY_REUSED -> new ReplicationException.IdempotencyKeyReused(failed.message());
            case ALREADY_HANDLED -> new ReplicationException.AlreadyHandled(failed.message());
            case KEY_OUTCOME_UNKNOWN -> new ReplicationException.UnknownOutcome(failed.message());
            case READ_DELAYED, VIEW_UNAVAILABLE, VIEW_DISABLED, VIEW_CHANGED ->
                new ReplicationException.ViewUnavailable(failed.message(), failed.code() == ErrorCode.READ_DELAYED);
            case DUPLICATE_KEY ->
                new ReplicationException.DuplicateKey(failed.message(), Rejection.constraintIn(failed.message()));
            case BROKEN_REFERENCE ->
                new ReplicationException.BrokenReference(failed.message(), Rejection.constraintIn(failed.message()));
            case UNIQUE_UNAVAILABLE, UNIQUE_UNDECLARED -> new ReplicationException.UniqueUnavailable(failed.message());
            case PART_UNAVAILABLE, PART_STARTING -> new ReplicationException.NotLeader(failed.message());
            default -> new ReplicationException.Rejected(failed.message());
        };
    }

    void failUnsendable(PendingCommand command, CodecException reason) {
        boolean isRead = command.session() == 0;
        if (command.isInDoubt() && !isRead) { // An earlier leader in this process received it unserialized.
            command.replyHandler()
                    .failed(new ReplicationException.UnknownOutcome(
                            "A previous leader may have handled the command, and it cannot be sent to the new leader: "
                                    + reason.getMessage()));
            return;
        }
        rejections.logRejection(command.command(), "for " + setup.group() + " cannot be sent", reason);
        command.replyHandler().failed(rejection(Rejection.of(reason).toResult(0, 0)));
    }

    void failReplyLost(PendingCommand command) {
        command.replyHandler()
                .failed(new ReplicationException.UnknownOutcome("The reply to the command was lost and is not stored: "
                        + setup.group()
                        + " keeps only the most recent large replies, and discards replies when an entity is erased."
                        + " The reply to a command without events is kept for a minute, and not at all by Uitto 0.3"));
    }

    void failTimedOut(PendingCommand command) {
        command.replyHandler()
                .failed(
                        command.isInDoubt()
                                ? new ReplicationException.UnknownOutcome("Neither the leader of term " + command.term()
                                        + " nor a later one replied within "
                                        + Durations.format(setup.settings().giveUpAfter())
                                        + " (uitto.proxy.give-up-after)")
                                : new ReplicationException.NotLeader("No leader of " + setup.group()
                                        + " accepted the command within "
                                        + Durations.format(setup.settings().giveUpAfter()) + "; asked "
                                        + setup.locator().contacts() + " (uitto.proxy.give-up-after)" + diagnosis()));
    }

    void failMoved(PendingCommand command) {
        command.replyHandler()
                .failed(MovedCommands.timedOut(setup.group(), setup.settings().giveUpAfter()));
    }

    void failTimedOutRead(PendingCommand read) {
        read.replyHandler()
                .failed(new ReplicationException.NotLeader("No replica of " + setup.group() + " served the read within "
                        + Durations.format(setup.settings().giveUpAfter()) + "; asked "
                        + setup.locator().contacts() + " (uitto.proxy.give-up-after)" + diagnosis()));
    }

    /** Records whether the last report of a leader had a protocol version that this proxy does not support. */
    void setGroupOld(boolean isOld) {
        isGroupOld = isOld;
    }

    private String diagnosis() {
        if (isGroupOld) {
            return ". The group is below protocol version " + ProtocolVersion.OLDEST
                    + ". Run \"upgrade\" with Uitto 0.8, or update all its nodes; see docs/operate/upgrade.md";
        }
        return history.refusal().isEmpty() ? setup.locator().diagnosis() : ". " + history.refusal();
    }
}
