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
 * The size limits of events and replies. A reply may exceed one message only if its proxy supports chunking.
 */
public final class EventAndReplySizeLimits implements ReplyBatcher.Sender {
    private final SizeLimit eventLimit;
    private final SizeLimit replyLimit;
    private final LargeMessages messages;
    private final SizeLimit events;

    /** @param messages the transport to other nodes */
    public EventAndReplySizeLimits(ReplicaSettings settings, LargeMessages messages) {

        this.eventLimit = settings.eventLimit();
        this.replyLimit = settings.replyLimit();
        this.messages = messages;
        this.events = messages.atLeast(eventLimit);
    }

    /** Returns the size limit for one command's events and reply. */
    public SizeLimit events() {
        return events;
    }

    /** Returns the limit for the command of {@code origin}, whose proxy must be able to receive {@code reply}. */
    public SizeLimit eventsFor(CommandOrigin origin, Optional<byte[]> reply) {
        boolean isDeliverable = origin.isLocal()
                || origin.header().acceptsChunks()
                || reply.filter(bytes -> bytes.length > eventLimit.maxBytes()).isEmpty();
        return isDeliverable ? events() : eventLimit;
    }

    /**
     * Serializes a reply for a proxy on another node.
     *
     * @param acceptsChunks whether the proxy supports chunking
     */
    public ByteString reply(Object message, boolean acceptsChunks, ValueCodec codec) throws CodecException {
        return serialize(message, acceptsChunks ? messages.atLeast(replyLimit) : replyLimit, codec);
    }

    /** Like {@link #reply}, for a query that has limits of its own, such as a page of a view. */
    public ByteString queryReply(Object message, boolean acceptsChunks, ValueCodec codec) throws CodecException {
        return serialize(message, acceptsChunks ? messages.transportLimit() : replyLimit, codec);
    }

    private static ByteString serialize(Object message, SizeLimit limit, ValueCodec codec) throws CodecException {
        byte[] value = codec.writeReply(message, limit);
        if (value.length > limit.maxBytes()) {
            throw CodecException.tooLarge("Its reply has " + value.length + " bytes; " + limit.inWords());
        }
        return ByteString.fromArrayUnsafe(value);
    }

    @Override
    public void tell(ActorRef<ProxyInput> proxy, ProxyInput results, int lengthBytes) {
        messages.tell(proxy, results, lengthBytes);
    }
}
