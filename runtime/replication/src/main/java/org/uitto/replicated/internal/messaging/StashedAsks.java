package org.uitto.replicated.internal.messaging;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.kryo.SizeLimit;
import org.uitto.log.ProtocolVersion;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.behavior.CheckedReplies;
import org.uitto.replicated.internal.codec.ErrorReplies;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.proxy.AskFailure;

/** Sends the outcome of a stashed command directly to its caller, because its proxy counts it as done. Not thread-safe. */
public final class StashedAsks {
    private final StateMachineContext context;
    private final ValueCodec codec;
    private final ErrorReplies errors;

    public StashedAsks(StateMachineContext context) {
        this.context = context;
        this.codec = new ValueCodec(context.system());
        this.errors = new ErrorReplies(context.system());
    }

    /** Fails the ask that waits for {@code command}, if there is one. */
    public void fail(Object command, Rejection reason) {
        AskFailure failure = new AskFailure(reason);
        ReplyTargets.of(command)
                .filter(ReplyTargets::isAsk)
                .ifPresent(ask -> Adapter.toClassic(ask)
                        .tell(
                                isRemote(ask) ? failure : failure.toStatus(),
                                org.apache.pekko.actor.ActorRef.noSender()));
    }

    private static boolean isRemote(ActorRef<?> ref) {
        return !ReplyTargets.isLocalAsk(ref) && ref.path().address().hasGlobalScope();
    }

    /** Returns {@code decision} with a reply to {@code command} that can be of any allowed size. Throws if it cannot be computed or sent. */
    public <E, S> Decision<E, S> withSendableReply(Object command, Decision<E, S> decision) {
        CheckedReplies checked = CheckedReplies.get(context.system());
        if (context.protocolVersion().getAsInt() >= ProtocolVersion.NINTH) {
            ReplyTargets.of(command).filter(StashedAsks::isRemote).ifPresent(checked::onStashedCommandFrom);
        }
        Step.Reply reply = ReplyTargets.of(command).map(decision::replyTo).orElse(null);
        if (reply == null) {
            return decision;
        }
        Object message = reply.message();
        if (!isRemote(reply.replyTo())) {
            return decision;
        }
        LargeMessages messages = LargeMessages.get(context.system());
        int lengthBytes = lengthOf(message, messages);
        Step.Callback send = new Step.Callback(
                () -> checked.formsOf(message, reply.replyTo())
                        .forEach(form -> messages.tell(reply.replyTo(), form, lengthBytes)),
                false);
        List<Step> steps = new ArrayList<>(decision.steps());
        if (!(command instanceof KeyedCommand)) {
            int index = steps.indexOf(reply);
            steps.set(index, send);
            if (ReplyTargets.isAsk(reply.replyTo())
                    && errors.forDirectSend(message) instanceof ErrorReplies.ErrorReply error) {
                // An ask takes the first of the two that its release can read.
                steps.add(index, new Step.Callback(() -> reply.replyTo().tell(error), false));
            }
        } else if (lengthBytes > messages.unchunkedReplyLimit().maxBytes()) {
            // The reply stays, to be stored with the key. An ask takes one of the two, and remoting may drop the first.
            steps.add(send);
        }
        return decision.withSteps(steps);
    }

    private int lengthOf(Object reply, LargeMessages messages) {
        SizeLimit limit = messages.replyLimit();
        try {
            int lengthBytes = codec.writeReply(reply, limit).length;
            if (lengthBytes > limit.maxBytes()) {
                throw new IllegalArgumentException("Its reply has " + lengthBytes + " bytes; " + limit.inWords());
            }
            return lengthBytes;
        } catch (CodecException e) {
            throw new IllegalArgumentException("Its reply cannot be serialized: " + e.getMessage(), e);
        }
    }
}
