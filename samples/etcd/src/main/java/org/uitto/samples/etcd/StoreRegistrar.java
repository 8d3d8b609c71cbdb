package org.uitto.samples.etcd;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.kryo.internal.builtin.LeafValueSerializer;
import org.uitto.samples.etcd.auth.AuthChange;
import org.uitto.samples.etcd.auth.AuthCodec;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.database.DatabaseFile;
import org.uitto.samples.etcd.database.ImportBatch;
import org.uitto.samples.etcd.database.ImportProgress;

/**
 * Registers the Kryo ids and serializers of the store's state and of etcd's protobuf messages. Named in
 * {@code etcd-kryo.conf}.
 */
public final class StoreRegistrar implements KryoRegistrar {
    /** Announces a store's {@link DiscardedDeletions}. Takes the place of its time, which is never negative. */
    private static final long WITH_DELETIONS = -1;

    private static final int STORE = 1100;
    private static final int TXN_REQUEST = 1101;
    private static final int TXN_RESPONSE = 1102;
    private static final int REQUEST_OP = 1103;
    private static final int PUT_REQUEST = 1104;
    private static final int PUT_RESPONSE = 1105;
    private static final int AUTH_CHANGE = 1106;
    private static final int IMPORT_BATCH = 1107;

    /** Called when the actor system starts. */
    public StoreRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        AuthCodec codec = new AuthCodec(limits);
        registrations.register(Store.class, STORE, new StoreSerializer(limits));
        registrations.register(TxnRequest.class, TXN_REQUEST, new MessageSerializer<>(limits, TxnRequest.parser()));
        registrations.register(TxnResponse.class, TXN_RESPONSE, new MessageSerializer<>(limits, TxnResponse.parser()));
        registrations.register(RequestOp.class, REQUEST_OP, new MessageSerializer<>(limits, RequestOp.parser()));
        registrations.register(PutRequest.class, PUT_REQUEST, new MessageSerializer<>(limits, PutRequest.parser()));
        registrations.register(PutResponse.class, PUT_RESPONSE, new MessageSerializer<>(limits, PutResponse.parser()));
        registrations.register(
                AuthChange.class, AUTH_CHANGE, new LeafValueSerializer<AuthChange>(codec::write, codec::readChange));
        registrations.register(ImportBatch.class, IMPORT_BATCH, new ImportBatchSerializer(limits));
    }

    private static final class ImportBatchSerializer extends ImmutableSerializer<ImportBatch> {
        private final KryoLimits limits;
        private final AuthCodec codec;

        ImportBatchSerializer(KryoLimits limits) {
            this.limits = limits;
            this.codec = new AuthCodec(limits);
        }

        @Override
        public void write(Kryo kryo, Output output, ImportBatch batch) {
            codec.write(output, batch.snapshotId());
            output.writeVarInt(batch.number(), true);
            output.writeString(batch.bucket());
            limits.writeCount(output, batch.entries().size());
            for (DatabaseFile.Entry entry : batch.entries()) {
                codec.write(output, entry.key());
                codec.write(output, entry.value());
            }
            codec.write(output, batch.tokenKey());
        }

        @Override
        public ImportBatch read(Kryo kryo, Input input, Class<? extends ImportBatch> type) {
            return new ImportBatch(
                    codec.readBytes(input),
                    input.readVarInt(true),
                    input.readString(),
                    codec.readList(input, () -> new DatabaseFile.Entry(codec.readBytes(input), codec.readBytes(input))),
                    codec.readBytes(input));
        }
    }

    /** Writes a length-prefixed protobuf message. */
    private static final class MessageSerializer<M extends MessageLite> extends ImmutableSerializer<M> {
        private final KryoLimits limits;
        private final Parser<M> parser;

        MessageSerializer(KryoLimits limits, Parser<M> parser) {
            this.limits = limits;
            this.parser = parser;
        }

        void write(Output output, M message) {
            output.writeVarInt(message.getSerializedSize(), true);
            output.writeBytes(message.toByteArray());
        }

        M read(Input input) {
            int length = limits.readLength(input);
            if (length > limits.maxMessageBytes()) {
                throw new KryoException("An etcd message of " + length + " bytes exceeds the size limit.");
            }
            try {
                return parser.parseFrom(input.readBytes(length));
            } catch (InvalidProtocolBufferException e) {
                throw new KryoException("Invalid etcd protobuf message", e);
            }
        }

        @Override
        public void write(Kryo kryo, Output output, M message) {
            write(output, message);
        }

        @Override
        public M read(Kryo kryo, Input input, Class<? extends M> type) {
            return read(input);
        }
    }

    /**
     * Writes a store as the keys at its oldest revision, the changes of each later revision, and the leases. A lease's
     * keys are derived from the latest revision. Users and the progress of an import come first, and only if there are any.
     */
    private static final class StoreSerializer extends ImmutableSerializer<Store> {
        /** Takes the place of the position, which is never negative. */
        private static final long EXTENDED = -1;

        /** Announces the uses of tokens, which precede everything else. */
        private static final long WITH_TOKEN_USES = -2;

        private final KryoLimits limits;
        private final MessageSerializer<KeyValue> keyValues;
        private final AuthCodec codec;

        StoreSerializer(KryoLimits limits) {
            this.limits = limits;
            this.keyValues = new MessageSerializer<>(limits, KeyValue.parser());
            this.codec = new AuthCodec(limits);
        }

        @Override
        public void write(Kryo kryo, Output output, Store store) {
            if (!store.tokenUses().isEmpty()) {
                output.writeVarLong(WITH_TOKEN_USES, true);
                limits.writeCount(output, store.tokenUses().size());
                store.tokenUses().forEach((id, usedMillis) -> {
                    output.writeLong(id);
                    output.writeLong(usedMillis);
                });
            }
            if (!store.auth().equals(AuthState.EMPTY) || !store.imported().equals(ImportProgress.NONE)) {
                output.writeVarLong(EXTENDED, true);
                codec.write(output, store.auth());
                codec.write(output, store.imported().snapshotId());
                output.writeVarInt(store.imported().batchCount(), true);
                output.writeBoolean(store.imported().isInProgress());
            }
            output.writeVarLong(store.position(), true);
            store.replicatedDeletions().ifPresent(deletions -> {
                output.writeVarLong(WITH_DELETIONS, true);
                write(output, deletions);
            });
            output.writeVarLong(store.timeMillis(), true);
            output.writeVarLong(store.compactedRevision(), true);
            Revision oldest = store.oldest();
            output.writeVarLong(oldest.number(), true);
            write(output, oldest.keys().values());
            write(output, oldest.changes());
            limits.writeCount(output, (int) (store.revision() - oldest.number()));
            for (Revision revision : store.from(oldest.number() + 1)) {
                write(output, revision.changes());
            }
            limits.writeCount(output, store.leases().size());
            for (Lease lease : store.leases()) {
                output.writeLong(lease.id());
                output.writeVarLong(lease.ttlSeconds(), true);
                output.writeVarLong(lease.endsAtMillis(), true);
            }
        }

        private void write(Output output, DiscardedDeletions deletions) {
            output.writeVarLong(deletions.firstRevision(), true);
            limits.writeCount(output, deletions.prefixes().size());
            for (DiscardedDeletions.Prefix prefix : deletions.prefixes()) {
                keyValues.write(
                        output,
                        KeyValue.newBuilder()
                                .setKey(prefix.bytes())
                                .setModRevision(prefix.revision())
                                .build());
            }
        }

        private DiscardedDeletions readDeletions(Input input) {
            long firstRevision = input.readVarLong(true);
            List<DiscardedDeletions.Prefix> prefixes = readAll(input).stream()
                    .map(each -> new DiscardedDeletions.Prefix(each.getKey(), each.getModRevision()))
                    .toList();
            return new DiscardedDeletions(firstRevision, prefixes, true);
        }

        private void write(Output output, Collection<KeyValue> all) {
            limits.writeCount(output, all.size());
            all.forEach(each -> keyValues.write(output, each));
        }

        private List<KeyValue> readAll(Input input) {
            return codec.readList(input, () -> keyValues.read(input));
        }

        @Override
        public Store read(Kryo kryo, Input input, Class<? extends Store> type) {
            long position = input.readVarLong(true);
            TreePMap<Long, Long> tokenUses = TreePMap.empty();
            if (position == WITH_TOKEN_USES) {
                for (int left = limits.readCount(input, 2 * Long.BYTES); left > 0; left--) {
                    tokenUses = tokenUses.plus(input.readLong(), input.readLong());
                }
                position = input.readVarLong(true);
            }
            AuthState auth = AuthState.EMPTY;
            ImportProgress imported = ImportProgress.NONE;
            if (position == EXTENDED) {
                auth = codec.readState(input);
                imported = new ImportProgress(codec.readBytes(input), input.readVarInt(true), input.readBoolean());
                position = input.readVarLong(true);
            }
            long timeMillis = input.readVarLong(true);
            DiscardedDeletions deletions = timeMillis == WITH_DELETIONS ? readDeletions(input) : null;
            if (deletions != null) {
                timeMillis = input.readVarLong(true);
            }
            long compactedRevision = input.readVarLong(true);
            long number = input.readVarLong(true);
            TreeMap<ByteString, KeyValue> keys = new TreeMap<>(KeySpan.ORDER);
            long storedBytes = 0;
            for (KeyValue each : readAll(input)) {
                keys.put(each.getKey(), each);
                storedBytes += Revision.bytesOf(each);
            }
            Revision revision =
                    new Revision(number, TreePMap.fromSortedMap(keys), List.copyOf(readAll(input)), storedBytes, 0);
            History history = deletions == null
                    ? History.of(revision)
                    : History.of(revision).with(deletions);
            int later = limits.readCount(input, 1);
            for (int i = 0; i < later; i++) {
                revision = revision.after(readAll(input));
                history = history.append(revision);
            }
            return new Store(
                    position,
                    timeMillis,
                    compactedRevision,
                    history,
                    leases(input, revision),
                    auth,
                    imported,
                    tokenUses);
        }

        private TreePMap<Long, Lease> leases(Input input, Revision latest) {
            TreeMap<Long, Lease> leases = new TreeMap<>();
            int count = limits.readCount(input, 1);
            for (int i = 0; i < count; i++) {
                long id = input.readLong();
                long ttlSeconds = input.readVarLong(true);
                long endsAtMillis = input.readVarLong(true);
                leases.put(id, new Lease(id, ttlSeconds, endsAtMillis, Lease.NO_KEYS));
            }
            return Lease.withKeysOf(latest, leases);
        }
    }
}
