package org.uitto.replicated.internal.state;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.SizeLimit;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.ReplyBatcher;

/**
 * How large events and replies may be: what a message can carry, and more once all members take messages in pieces; a reply only if whoever gets it
 * does so too. Not thread-safe.
 */
public final class ValueLimits implements ReplyBatcher.Sender {
    private final SizeLimit eventLimit;
    private final SizeLimit answerLimit;
    private final Optional<LargeMessages> messages;
    private boolean arePiecesTaken;
    private SizeLimit events;

    /** Those of a group that takes no pieces. */
    ValueLimits(ReplicaSettings settings) {
        this(settings, Optional.empty());
    }

    /** @param messages the way to other nodes */
    public ValueLimits(ReplicaSettings settings, LargeMessages messages) {
        this(settings, Optional.of(messages));
    }

    private ValueLimits(ReplicaSettings settings, Optional<LargeMessages> messages) {
        this.eventLimit = settings.eventLimit();
        this.answerLimit = settings.replyLimit();
        this.messages = messages;
        this.events = eventLimit;
    }

    /** All members take messages in pieces from now on. */
    public void takePieces() {
        arePiecesTaken = true;
        events = inPieces(eventLimit);
    }

    public boolean arePiecesTaken() {
        return arePiecesTaken;
    }

    private SizeLimit inPieces(SizeLimit whole) {
        return arePiecesTaken ? messages.map(way -> way.atLeast(whole)).orElse(whole) : whole;
    }

    /** How large the events of one command and its reply may be. */
    public SizeLimit events() {
        return events;
    }

    /** The same for the command of {@code origin}, to whose proxy {@code reply} has to get. */
    public SizeLimit eventsFor(CommandOrigin origin, Optional<byte[]> reply) {
        boolean isCarried = origin.isLocal()
                || origin.sending().acceptsChunks()
                || reply.filter(bytes -> bytes.length > eventLimit.maxBytes()).isEmpty();
        return isCarried ? events() : eventLimit;
    }

    /**
     * {@code message} as bytes, for a proxy on another node.
     *
     * @param takesPieces whether the proxy does
     */
    public ByteString reply(Object message, boolean takesPieces, ValueCodec codec) throws CodecException {
        SizeLimit limit = takesPieces ? inPieces(answerLimit) : answerLimit;
        byte[] value = codec.writeReply(message, limit);
        if (value.length > limit.maxBytes()) {
            throw new CodecException("Its reply has " + value.length + " bytes; " + limit.inWords());
        }
        return ByteString.fromArrayUnsafe(value);
    }

    @Override
    public void tell(ActorRef<ProxyInput> proxy, ProxyInput answers, int lengthBytes) {
        messages.ifPresentOrElse(way -> way.tell(proxy, answers, lengthBytes), () -> proxy.tell(answers));
    }
}
