package org.uitto.entity.transactions;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.KeyOwner;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/**
 * The idempotency key of one call, as it is sent, and the encoding of the result that it stores: the number of its form, and then its value.
 *
 * @param key empty for none
 */
record TransactionKey(String key, long fingerprint, KeyOwner owner) {
    static final TransactionKey NONE = new TransactionKey("", 0, KeyOwner.ANY);

    private static final byte[] NO_RESULT = {};
    private static final byte NULL = 0;
    private static final byte VALUE = 1;
    private static final byte REPLY = 2;
    private static final byte DONE = 3;

    private static final ClassValue<long[]> HASHES_OF_NAMES = new ClassValue<>() {
        @Override
        protected long[] computeValue(Class<?> type) {
            return Stream.of(type.getName(), KryoCodec.firstNameOf(type))
                    .distinct()
                    .mapToLong(KeyedCommand::hashOfFingerprint)
                    .toArray();
        }
    };

    /**
     * Returns the key of a call. Its key and its fingerprint are those of Uitto 0.8, so that each release finds the other's.
     *
     * @param procedure the result of {@link #idsOf}; empty for another kind of transaction
     */
    static TransactionKey of(String owner, String key, String fingerprint, long[] procedure) {
        long hash = KeyedCommand.hashOfFingerprint(owner.length() + ":" + owner + key) | 1; // 0 is any owner.
        return new TransactionKey(key, KeyedCommand.hashOfFingerprint(fingerprint), new KeyOwner(hash, procedure));
    }

    /** Returns what identifies a class: its name, its first name and its explicit id. One of them survives a declared rename. */
    static long[] idsOf(Class<?> procedure, KryoCodec kryo) {
        int id = kryo.explicitIdOf(procedure);
        LongStream names = Arrays.stream(HASHES_OF_NAMES.get(procedure));
        return (id < 0 ? names : LongStream.concat(names, LongStream.of(id))).toArray();
    }

    boolean isPresent() {
        return !key.isEmpty();
    }

    /** Returns a request that stores nothing. */
    Request reading(Transact.Mode mode, List<byte[]> hashes) {
        return new Request(this, mode, hashes, Transact.NO_STEP, NO_RESULT, ResultSources.NONE, List.of());
    }

    /** Returns a commit. */
    Request committing(List<byte[]> hashes, WriteSteps writes, @Nullable Object result, ResultCodec codec) {
        return committingEncoded(
                hashes, writes, writes.stepOf(result), isPresent() ? encode(result, codec) : NO_RESULT);
    }

    /** Likewise for a result that is {@linkplain #encode encoded}. */
    Request committingEncoded(List<byte[]> hashes, WriteSteps writes, int resultStep, byte[] result) {
        long[] sources = isPresent() ? sourcesOf(writes, resultStep, result[0]) : ResultSources.NONE;
        return new Request(
                this, Transact.Mode.COMMIT, hashes, resultStep, result, sources, writes.calls.after(writes.steps));
    }

    /** A reply belongs to its entity alone, and the other forms have no data. */
    private static long[] sourcesOf(WriteSteps writes, int resultStep, byte form) {
        if (form == REPLY) {
            TransactionStep step = writes.steps.get(resultStep);
            return new long[] {ResultSources.of(step.type().name(), ((ShardingEnvelope<?>) step.command()).entityId())};
        }
        return form == VALUE ? writes.used.toSources() : ResultSources.NONE;
    }

    /** @param calls the steps for scheduled calls, which follow all others and need no route */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Request(
            TransactionKey key,
            Transact.Mode mode,
            List<byte[]> hashes,
            int resultStep,
            byte[] result,
            long[] sources,
            List<InPart> calls)
            implements TransactionSender.RequestFactory {
        @Override
        public Transact create(List<InPart> steps, long mark, ActorRef<TransactionOutcome> replyTo) {
            return new Transact(
                    new Transact.Header(mode, hashes, key.key, key.fingerprint, resultStep, result, replyTo),
                    calls.isEmpty()
                            ? steps
                            : Stream.concat(steps.stream(), calls.stream()).toList(),
                    mark,
                    key.owner,
                    sources);
        }
    }

    static byte[] encode(@Nullable Object result, ResultCodec codec) {
        if (result instanceof Pending<?> pending) {
            return new byte[] {pending.isTell ? DONE : REPLY};
        }
        return result == null ? new byte[] {NULL} : ViewKeys.concat(new byte[] {VALUE}, codec.write(result));
    }

    static boolean isNull(byte[] encoded) {
        return encoded[0] == NULL;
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
