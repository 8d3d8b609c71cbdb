package org.uitto.log.store;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.LogMutation.Started;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StorageRecord.Admission;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.TermAndVote;
import org.uitto.log.store.SnapshotTransfer.Chunk;
import org.uitto.log.store.SnapshotTransfer.FetchChunk;
import org.uitto.log.store.internal.PartMarker;

/**
 * Registers the serializers of a log's journal events and of the snapshot transfer messages. Named in
 * {@code uitto.kryo.registrars}.
 */
@InternalApi
public final class LogRegistrar implements KryoRegistrar {
    private static final int LOG_MUTATIONS = 100;
    private static final int FETCH_CHUNK = 101;
    private static final int CHUNK = 102;
    private static final int PART_MARKER = 840;
    private static final int MIN_PEER_BYTES = 9;

    /** Called when the actor system starts. */
    public LogRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(LogMutations.class, LOG_MUTATIONS, new LogMutationsSerializer(registrations.limits()));
        registrations.register(FetchChunk.class, FETCH_CHUNK, new FetchChunkSerializer(registrations.limits()));
        registrations.register(Chunk.class, CHUNK, new ChunkSerializer(registrations.limits()));
        registrations.register(PartMarker.class, PART_MARKER);
    }

    /** Format: the number of mutations, then each with its type (1 byte) and its fields. */
    private static final class LogMutationsSerializer extends ImmutableSerializer<LogMutations> {
        private static final int STARTED = 1;
        private static final int TERM_AND_VOTE_SAVED = 2;
        private static final int ENTRIES_APPENDED = 3;
        private static final int PREFIX_COMPACTED = 4;
        private static final int SNAPSHOT_INSTALLED = 5;
        private static final int STORAGE_SAVED = 6;
        private static final int LOG_DISCARDED = 7;

        private final KryoLimits limits;

        /**
         * No limits apply to reading, since the data may have been written under higher ones; its length still bounds
         * allocations.
         */
        private final KryoLimits readLimits;

        LogMutationsSerializer(KryoLimits limits) {
            this.limits = limits;
            this.readLimits = new KryoLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, limits.maxDepth());
        }

        @Override
        public void write(Kryo kryo, Output output, LogMutations event) {
            limits.writeCount(output, event.mutations().size());
            Writer writer = new Writer(output);
            event.mutations().forEach(mutation -> mutation.accept(writer));
        }

        private final class Writer implements LogMutation.Handler {
            private final Output output;

            Writer(Output output) {
                this.output = output;
            }

            @Override
            public void onStarted(Started started) {
                output.writeByte(STARTED);
                output.writeVarLong(started.incarnation(), true);
                output.writeInt(started.nonce());
            }

            @Override
            public void onStorageSaved(StorageSaved saved) {
                output.writeByte(STORAGE_SAVED);
                writeStorageRecord(output, saved.value());
            }

            @Override
            public void onTermAndVoteSaved(TermAndVoteSaved saved) {
                output.writeByte(TERM_AND_VOTE_SAVED);
                writeTermAndVote(output, saved.value());
            }

            @Override
            public void onEntriesAppended(EntriesAppended appended) {
                output.writeByte(ENTRIES_APPENDED);
                LogLayout.writePosition(output, appended.prev());
                LogLayout.writeBatches(output, limits, appended.batches());
            }

            @Override
            public void onPrefixCompacted(PrefixCompacted compacted) {
                output.writeByte(PREFIX_COMPACTED);
                writeStoredSnapshot(output, compacted.snapshot());
                LogLayout.writePosition(output, compacted.base());
            }

            @Override
            public void onSnapshotInstalled(SnapshotInstalled installed) {
                output.writeByte(SNAPSHOT_INSTALLED);
                writeStoredSnapshot(output, installed.snapshot());
            }

            @Override
            public void onLogDiscarded(LogDiscarded discarded) {
                output.writeByte(LOG_DISCARDED);
            }
        }

        private static void writeTermAndVote(Output output, TermAndVote value) {
            output.writeVarLong(value.term(), true);
            output.writeBoolean(value.votedFor().isPresent());
            value.votedFor().ifPresent(node -> LogLayout.writeNode(output, node));
        }

        /** Each is stored as its 0-based position in this list. */
        private static final List<Admission> ADMISSIONS =
                List.of(Admission.NEWCOMER, Admission.BY_THE_LOG, Admission.FIRST);

        /**
         * A reserved peer name under which the group identity is stored. Uitto 0.1 preserves it as the storage of an
         * unknown peer, so a node can be rolled back to that release.
         */
        private static final NodeId GROUP = new NodeId("0.identity.of.the.group");

        private void writeStorageRecord(Output output, StorageRecord value) {
            LogLayout.writeStorage(output, value.own());
            output.writeByte(ADMISSIONS.indexOf(value.admission()));
            SortedMap<NodeId, StorageId> named = new TreeMap<>(value.peers());
            value.group().ifPresent(identity -> named.put(GROUP, new StorageId(identity.value())));
            limits.writeCount(output, named.size());
            named.forEach((peer, storage) -> {
                LogLayout.writeNode(output, peer);
                LogLayout.writeStorage(output, storage);
            });
        }

        @Override
        public LogMutations read(Kryo kryo, Input input, Class<? extends LogMutations> type) {
            int count = readLimits.readCount(input, 1);
            List<LogMutation> mutations = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                mutations.add(readMutation(input));
            }
            return new LogMutations(mutations);
        }

        private LogMutation readMutation(Input input) {
            byte kind = input.readByte();
            return switch (kind) {
                case STARTED -> LogLayout.valid(() -> new Started(input.readVarLong(true), input.readInt()));
                case TERM_AND_VOTE_SAVED -> readTermAndVote(input);
                case ENTRIES_APPENDED -> readEntriesAppended(input);
                case PREFIX_COMPACTED -> readPrefixCompacted(input);
                case SNAPSHOT_INSTALLED -> new SnapshotInstalled(readStoredSnapshot(input));
                case STORAGE_SAVED -> new StorageSaved(readStorageRecord(input));
                case LOG_DISCARDED -> new LogDiscarded();
                default ->
                    throw new KryoException("Unknown log mutation type " + kind
                            + ". A newer version of Uitto wrote it: update this node.");
            };
        }

        private StorageRecord readStorageRecord(Input input) {
            StorageId own = LogLayout.readStorage(input);
            int admission = input.readByte();
            if (admission < 0 || admission >= ADMISSIONS.size()) {
                throw new KryoException("The log's record of whether this node may vote has the unknown status code "
                        + admission + ". A newer version of Uitto wrote it: update this node.");
            }
            SortedMap<NodeId, StorageId> peers = new TreeMap<>();
            for (int left = readLimits.readCount(input, MIN_PEER_BYTES); left > 0; left--) {
                peers.put(LogLayout.readNode(input), LogLayout.readStorage(input));
            }
            Optional<GroupIdentity> group =
                    Optional.ofNullable(peers.remove(GROUP)).map(storage -> new GroupIdentity(storage.value()));
            return new StorageRecord(own, ADMISSIONS.get(admission), peers, group);
        }

        private static TermAndVoteSaved readTermAndVote(Input input) {
            long term = input.readVarLong(true);
            boolean voted = input.readBoolean();
            return LogLayout.valid(() -> new TermAndVoteSaved(
                    new TermAndVote(term, voted ? Optional.of(LogLayout.readNode(input)) : Optional.empty())));
        }

        private EntriesAppended readEntriesAppended(Input input) {
            LogPosition prev = LogLayout.readPosition(input);
            List<EntryBatch> batches = LogLayout.readBatches(input, readLimits);
            return LogLayout.valid(() -> new EntriesAppended(prev, batches));
        }

        private PrefixCompacted readPrefixCompacted(Input input) {
            StoredSnapshot stored = readStoredSnapshot(input);
            LogPosition base = LogLayout.readPosition(input);
            return LogLayout.valid(() -> new PrefixCompacted(stored, base));
        }

        private static void writeStoredSnapshot(Output output, StoredSnapshot stored) {
            LogLayout.writeSnapshotInfo(output, stored.info());
            output.writeVarInt(stored.slot(), true);
            output.writeVarInt(stored.partBytes(), true);
        }

        private StoredSnapshot readStoredSnapshot(Input input) {
            SnapshotInfo info = LogLayout.readSnapshotInfo(input, readLimits);
            return LogLayout.valid(() -> new StoredSnapshot(info, input.readVarInt(true), input.readVarInt(true)));
        }
    }

    /** Format: the sender, the snapshot and the offset. */
    private static final class FetchChunkSerializer extends ImmutableSerializer<FetchChunk> {
        private final KryoLimits limits;

        FetchChunkSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, FetchChunk request) {
            LogLayout.writeNode(output, request.from());
            LogLayout.writeSnapshotInfo(output, request.info());
            output.writeVarLong(request.offset(), true);
        }

        @Override
        public FetchChunk read(Kryo kryo, Input input, Class<? extends FetchChunk> type) {
            NodeId from = LogLayout.readNode(input);
            return new FetchChunk(from, LogLayout.readSnapshotInfo(input, limits), input.readVarLong(true));
        }
    }

    /** Format: the sender, the snapshot, the offset, the length and the bytes. */
    private static final class ChunkSerializer extends ImmutableSerializer<Chunk> {
        private final KryoLimits limits;

        ChunkSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, Chunk chunk) {
            LogLayout.writeNode(output, chunk.from());
            LogLayout.writeSnapshotInfo(output, chunk.info());
            output.writeVarLong(chunk.offset(), true);
            output.writeVarInt(chunk.bytes().length(), true);
            output.writeBytes(chunk.bytes().toArrayUnsafe());
        }

        @Override
        public Chunk read(Kryo kryo, Input input, Class<? extends Chunk> type) {
            NodeId from = LogLayout.readNode(input);
            SnapshotInfo info = LogLayout.readSnapshotInfo(input, limits);
            long offset = input.readVarLong(true);
            byte[] bytes = input.readBytes(limits.readLength(input));
            return new Chunk(from, info, offset, ByteString.fromArrayUnsafe(bytes));
        }
    }
}
