package org.uitto.entity.transactions;

import java.util.Arrays;
import java.util.List;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.part.Transact;

/**
 * The idempotency key of one call, as it is sent, and the encoding of the result that it stores: the number of its form, and then its value.
 *
 * @param key empty for none
 */
record TransactionKey(String key, long fingerprint) {
    static final TransactionKey NONE = new TransactionKey("", 0);

    private static final byte[] NO_RESULT = {};
    private static final byte NULL = 0;
    private static final byte VALUE = 1;
    private static final byte REPLY = 2;
    private static final byte DONE = 3;

    boolean isPresent() {
        return !key.isEmpty();
    }

    /** Returns the header of a request that stores nothing. */
    TransactionSender.HeaderFactory reading(Transact.Mode mode, List<byte[]> hashes) {
        return replyTo -> new Transact.Header(mode, hashes, key, fingerprint, Transact.NO_STEP, NO_RESULT, replyTo);
    }

    /** Returns the header of a commit. */
    TransactionSender.HeaderFactory committing(
            List<byte[]> hashes, WriteSteps writes, @Nullable Object result, ResultCodec codec) {
        return committing(hashes, writes.stepOf(result), isPresent() ? encode(result, codec) : NO_RESULT);
    }

    /** Likewise for a result that is {@linkplain #encode encoded}. */
    TransactionSender.HeaderFactory committing(List<byte[]> hashes, int resultStep, byte[] bytes) {
        return replyTo ->
                new Transact.Header(Transact.Mode.COMMIT, hashes, key, fingerprint, resultStep, bytes, replyTo);
    }

    static byte[] encode(@Nullable Object result, ResultCodec codec) {
        if (result instanceof Pending<?> pending) {
            return new byte[] {pending.isTell ? DONE : REPLY};
        }
        return result == null ? new byte[] {NULL} : ViewKeys.concat(new byte[] {VALUE}, codec.write(result));
    }

    /** Returns what the function of the first call has returned. */
    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"}) // That call had the same fingerprint.
    static <R> R resultOf(byte[] bytes, List<Object> reply, ResultCodec codec) {
        if (bytes[0] == NULL || bytes[0] == VALUE) {
            return bytes[0] == NULL ? null : (R) codec.read(Arrays.copyOfRange(bytes, 1, bytes.length));
        }
        Pending<Object> pending = new Pending<>(bytes[0] == DONE);
        pending.complete(bytes[0] == DONE ? Done.getInstance() : reply.getFirst());
        return (R) pending;
    }
}
