package org.uitto.replicated.internal.idempotency;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * Reads and writes the rows of transactions' idempotency keys. The first owner of a key takes its <em>common</em> row, where
 * a request without an owner finds it too. Each further owner has a row of its own. Not thread-safe.
 */
public final class StoredResults {
    /** Spreads the rows over the slices, as if they belonged to this many entities. Stored keys depend on it. */
    private static final int ENTITY_COUNT = 256;

    /**
     * The rows in which the key of a request may be.
     *
     * @param own the common one if the request has no owner
     */
    public record Place(RowKey common, RowKey own) {
        /** Returns the place of a request in {@link Transact#KEYS_PART}, whose addressing is {@code part}. */
        public static Place of(EntityAddressing part, Transact request) {
            String key = request.header().key();
            String entityId = Integer.toString(Math.floorMod(key.hashCode(), ENTITY_COUNT));
            RowKey common = KeyRows.keyOf(
                    part.addressOf(KeyTask.reading(entityId, List.of())).slice(), entityId, key);
            ByteBuffer bytes = ByteBuffer.wrap(common.bytes().clone());
            int last = bytes.limit() - Long.BYTES;
            bytes.putLong(last, bytes.getLong(last) ^ request.owner().hash());
            return new Place(common, common.kind().key(common.slice(), bytes.array()));
        }

        /** Returns a command for which the store loads them. */
        public KeyTask toLoad() {
            return KeyTask.reading("", List.of(common, own));
        }
    }

    private final StateMachineContext context;
    private final KeyLifetime lifetime;
    private final ValueCodec codec;

    public StoredResults(StateMachineContext context) {
        this.context = context;
        this.lifetime = KeyLifetime.of(context);
        this.codec = new ValueCodec(context.system());
    }

    /** Returns the outcome that the key of a request has stored; null if it is unused. Throws if the request cannot get that. */
    public @Nullable TransactionOutcome find(Rows rows, Place place, Transact request) {
        long nowMillis = context.clock().getAsLong();
        KeyOutcome stored = KeyOutcome.validIn(rows.get(place.own), nowMillis);
        stored = stored == null ? KeyOutcome.validIn(rows.get(place.common), nowMillis) : stored;
        if (stored == null || !stored.owner().matches(request.owner())) {
            return null;
        }
        stored.requireNotErased();
        Transact.Header header = request.header();
        if (stored.command().fingerprint() != stored.salt(header.key()).apply(header.fingerprint())) {
            throw reused("another fingerprint or method");
        } else if (stored.owner().hasOtherProcedureThan(request.owner())) {
            throw reused("a procedure of another class (a renamed one needs @Formerly)");
        }
        try {
            return (TransactionOutcome) codec.readReply(ByteString.fromArrayUnsafe(stored.reply()));
        } catch (CodecException e) {
            throw new ReplicationException.AlreadyHandled(
                    "The transaction with this idempotency key has taken effect before, but its reply cannot be deserialized: "
                            + e.getMessage() + " See docs/guide/idempotency.md.");
        }
    }

    private static ReplicationException reused(String difference) {
        return new ReplicationException.IdempotencyKeyReused("This idempotency key was already used with " + difference
                + ", and that transaction has taken effect. This one had no effect. If it was meant as a repeat, send it unchanged or"
                + " read the state: under another key, it could take effect twice. See docs/guide/idempotency.md.");
    }

    /**
     * Returns the changes that store the outcome of a request whose key is unused, with a link from each of its sources.
     *
     * @param isErased whether to store only that the key is used
     */
    public List<Change> add(Rows rows, Place place, Transact request, TransactionOutcome result, boolean isErased) {
        int version = context.protocolVersion().getAsInt();
        long nowMillis = context.clock().getAsLong();
        long expiresAtMillis = nowMillis + lifetime.millis();
        byte[] common = rows.get(place.common);
        RowKey row = common == null || KeyOutcome.hasExpired(common, nowMillis) ? place.common : place.own;
        long fingerprint = request.header().fingerprint();
        KeyOutcome outcome = KeyOutcome.first(
                version,
                request.header().key(),
                expiresAtMillis,
                version >= ProtocolVersion.NINTH
                        ? new FirstCommand(fingerprint, null)
                        : FirstCommand.ofTransaction(fingerprint),
                true,
                request.owner(),
                KeyOutcome.serialize(codec, result));
        List<Change> changes = new ArrayList<>(2 + request.sources().length);
        changes.add(new Change(row, (isErased ? outcome.erased() : outcome).toBytes()));
        lifetime.scheduleFor(rows, row.slice(), expiresAtMillis).ifPresent(changes::add);
        if (version >= ProtocolVersion.NINTH && !isErased) {
            for (long source : request.sources()) {
                changes.add(KeyRows.link(source, row, expiresAtMillis));
            }
        }
        return changes;
    }
}
