package org.uitto.replicated.internal.proxy;

import java.util.List;
import java.util.function.BiConsumer;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.LocalCopies;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Fenced;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ProxyInput.ReplyLost;

/** Acts on the results of a proxy's commands: delivers a reply, reports a failure, or arranges a retry. Not thread-safe. */
record CommandResultHandler(
        ValueCodec codec,
        LocalCopies copies,
        CommandQueue commands,
        MovedCommands moved,
        LeaderFinder leaders,
        Acknowledger acknowledger,
        FailureReporter failures)
        implements BiConsumer<PendingCommand, CommandResult> {
    /** Handles the results of one message. Returns whether any command waited for them. */
    boolean onResults(List<CommandResult> results) {
        boolean isAwaited = false;
        codec.beginBatch();
        try {
            for (CommandResult result : results) {
                isAwaited |= commands.accept(result, this);
            }
        } finally {
            codec.endBatch();
        }
        return isAwaited;
    }

    /** Handles a result whose turn has come. */
    @Override
    public void accept(PendingCommand command, CommandResult result) {
        switch (result) {
            case Replied replied -> reply(command, replied);
            case RepliedLocally replied -> deliver(command, copies.ofReply(replied.reply()));
            case Failed failed -> onFailed(command, failed);
            case Fenced fenced -> commands.onFenced(command, fenced.mark());
            case ReplyLost _ -> failures.failReplyLost(command);
            case ProxyInput.Done _, ProxyInput.Delayed _ ->
                command.replyHandler().done();
        }
    }

    private void onFailed(PendingCommand command, Failed failed) {
        switch (failed.failure()) {
            case NOT_LEADER -> {
                command.notHandled();
                leaders.forgetUpTo(command.term());
                commands.retry(command);
            }
            case LEADERSHIP_LOST -> {
                leaders.forgetUpTo(command.term());
                commands.retry(command);
            }
            case REJECTED -> {
                if (command.isRead() || failed.code() != ErrorCode.SLICES_MOVED || !moved.keeps(command)) {
                    command.replyHandler().failed(FailureReporter.rejection(failed));
                }
            }
            case OVERLOADED -> {
                command.notHandled();
                if (command.isInDoubt()) { // An earlier leader may have handled it.
                    commands.retry(command);
                } else {
                    command.replyHandler().failed(new ReplicationException.Overloaded(failed.message()));
                }
            }
        }
    }

    private void deliver(PendingCommand command, Object reply) {
        command.replyHandler().replied(reply);
        command.replyHandler().replyTo().ifPresent(acknowledger::onReplied);
    }

    private void reply(PendingCommand command, Replied replied) {
        try {
            deliver(command, codec.readReply(replied.value()));
        } catch (CodecException e) {
            failures.failUnreadableReply(command, e);
        }
    }
}
