package org.uitto.replicated.internal.session;

import java.util.List;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Done;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.StoredReply;

/** The result of a command without events: a reply, a rejection or neither. The leader keeps it until the proxy has it. Not thread-safe. */
public final class ReadOnlyResult {

    /** Serializes replies. */
    public interface ReplySerializer {
        /** Returns {@code reply} as the proxy of {@code origin} can receive it. */
        ByteString serialize(Object reply, CommandOrigin origin) throws CodecException;
    }

    private static final byte[] NO_REPLY = {};

    final CommandOrigin origin;
    private final @Nullable Object reply;
    private final @Nullable Rejection rejection;
    private final ReplySerializer serializer;

    /** The entity whose state the result depends on; null if it may depend on any part of the state. */
    @Nullable
    String entityId;

    /** All entities of a transaction; empty for any other command. */
    List<String> participants = List.of();

    /** The latest attempt of the command, for which alone the proxy accepts an uncommitted result. */
    long attempt;

    boolean isLogged;

    /** Whether the reply may contain the data of an entity that was erased since. */
    boolean mustNotBeLogged;

    /** The reply after {@link #toStored}, which saves serializing it again. */
    private @Nullable ByteString serialized;

    /** Creates a result. At most one of {@code reply} and {@code rejection} is non-null. */
    public ReadOnlyResult(
            CommandOrigin origin, @Nullable Object reply, @Nullable Rejection rejection, ReplySerializer serializer) {
        this.origin = origin;
        this.attempt = origin.header().attempt();
        this.reply = reply;
        this.rejection = rejection;
        this.serializer = serializer;
    }

    /** Sets the entities of a transaction, unless they are null. */
    public ReadOnlyResult dependingOn(@Nullable List<String> entityIds) {
        participants = entityIds == null ? List.of() : entityIds;
        return this;
    }

    public CommandOrigin origin() {
        return origin;
    }

    public boolean mayContainErasedData() {
        return mustNotBeLogged;
    }

    /** Returns whether it has been proposed for the log. */
    public boolean isLogged() {
        return isLogged;
    }

    /** Returns the result for the proxy's latest attempt. */
    public CommandResult toResult() {
        return toResult(attempt);
    }

    /** Returns the result for {@code attempt}. */
    public CommandResult toResult(long attempt) {
        long number = origin.number();
        if (reply == null) {
            return rejection == null ? new Done(number, attempt) : rejection.toResult(number, attempt);
        } else if (origin.isLocal()) {
            return new RepliedLocally(number, attempt, reply);
        }
        try {
            return new Replied(number, attempt, serialized == null ? serializer.serialize(reply, origin) : serialized);
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            return unsendable(e).toResult(number, attempt);
        }
    }

    /** Returns the reply for its log entry; an empty array if there is none. */
    public byte[] toStored() {
        if (reply == null) {
            return rejection == null ? NO_REPLY : StoredReply.ofRejection(rejection);
        }
        try {
            serialized = serialized == null ? serializer.serialize(reply, origin) : serialized;
            return serialized.toArrayUnsafe();
        } catch (CodecException | RoundTripCheck.RoundTripException e) {
            return StoredReply.ofRejection(unsendable(e));
        }
    }

    private static Rejection unsendable(Exception e) {
        return Rejection.of("Its reply cannot be sent: " + e.getMessage());
    }
}
