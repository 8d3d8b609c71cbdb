package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.ibm.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.database.AuthBuckets;
import org.uitto.samples.etcd.database.DatabaseFile.Entry;
import org.uitto.samples.etcd.database.ImportBatch;
import org.uitto.samples.etcd.database.ImportProgress;
import org.uitto.samples.etcd.database.InvalidSnapshotException;

/** Applies the batches of an etcd snapshot to a store; the inverse of {@link EtcdDatabaseExporter}. */
final class ImportApplier {
    /** The length of an encoded revision: the main revision, an underscore, and the sub-revision. A deletion has one more byte. */
    private static final int REVISION_BYTES = 17;

    private static final long MAX_REVISION = 1L << 62;

    private final long timeMillis;
    private long compactedRevision;
    private History history;
    private TreePMap<Long, Lease> leases;
    private AuthState auth;

    private ImportApplier(Store before, boolean isFirstBatch) {
        Store start = isFirstBatch ? Store.EMPTY : before; // An unused store may have jumped to its minimum revision.
        this.timeMillis = before.timeMillis();
        this.compactedRevision = start.compactedRevision();
        this.history = start.history();
        this.leases = start.leasesById();
        this.auth = start.auth();
    }

    /**
     * Returns {@code store} after {@code batch}.
     *
     * @throws InvalidSnapshotException if etcd cannot have written the entries
     */
    static Store apply(Store store, ImportBatch batch) {
        ImportApplier next = new ImportApplier(store, batch.number() == 0);
        try {
            switch (batch.bucket()) {
                case "meta" -> batch.entries().forEach(next::addMeta);
                case "key" -> next.addChanges(batch.entries());
                case "lease" -> next.addLeases(batch.entries());
                case ImportBatch.END -> next.leases = Lease.withKeysOf(next.history.latest(), next.leases);
                default -> next.auth = AuthBuckets.apply(next.auth, batch);
            }
        } catch (InvalidProtocolBufferException _) {
            throw corrupt("an entry of bucket " + batch.bucket() + " cannot be decoded");
        }
        return new Store(
                store.position() + 1,
                next.timeMillis,
                next.compactedRevision,
                next.history,
                next.leases,
                next.auth,
                ImportProgress.after(batch),
                TreePMap.empty());
    }

    /** A compaction that etcd has scheduled counts as done, as it does when etcd starts. */
    private void addMeta(Entry entry) {
        if (EtcdDatabaseExporter.COMPACTION_KEYS.contains(entry.key().toStringUtf8())) {
            compactedRevision = Math.max(compactedRevision, revisionOf(entry.value()));
            Revision first = new Revision(Math.max(1, compactedRevision), Revision.FIRST.keys(), List.of(), 0, 0);
            history = History.of(first);
        }
    }

    private void addChanges(List<Entry> entries) throws InvalidProtocolBufferException {
        List<KeyValue> ofOneRevision = new ArrayList<>();
        for (Entry entry : entries) {
            long revision = revisionOf(entry.key());
            KeyValue change = KeyValue.parseFrom(entry.value());
            if (change.getKey().isEmpty() && revision <= compactedRevision) {
                continue; // The marker that "etcdutl snapshot restore --bump-revision" leaves.
            } else if (entry.key().size() > REVISION_BYTES) {
                change = KeyValue.newBuilder()
                        .setKey(change.getKey())
                        .setModRevision(revision)
                        .build();
            } else if (change.getModRevision() != revision || change.getVersion() <= 0) {
                throw corrupt("a key of revision " + revision + " has an invalid revision or version");
            }
            if (!ofOneRevision.isEmpty() && ofOneRevision.getFirst().getModRevision() != revision) {
                addRevision(ofOneRevision);
                ofOneRevision.clear();
            }
            ofOneRevision.add(change);
        }
        if (!ofOneRevision.isEmpty()) {
            addRevision(ofOneRevision);
        }
    }

    /** Changes before the compaction revision only build its keys. A large revision continues in the next batch. */
    private void addRevision(List<KeyValue> changes) {
        long number = changes.getFirst().getModRevision();
        Revision latest = history.latest();
        Revision next = latest.after(changes);
        if (number == next.number()) {
            history = history.append(next);
        } else if (number == latest.number()
                || (number < latest.number()
                        && latest.number() == compactedRevision
                        && latest.changes().isEmpty())) {
            history = history.withLatest(new Revision(
                    latest.number(),
                    next.keys(),
                    number == latest.number() ? concat(latest.changes(), changes) : List.of(),
                    next.storedBytes(),
                    next.writtenBytes()));
        } else {
            throw corrupt("revision " + number + " follows revision " + latest.number());
        }
    }

    private static List<KeyValue> concat(List<KeyValue> first, List<KeyValue> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** As in etcd, a lease starts again with its full TTL, unless a checkpoint has recorded the remainder. */
    private void addLeases(List<Entry> entries) throws InvalidProtocolBufferException {
        for (Entry entry : entries) {
            UnknownFieldSet fields = UnknownFieldSet.parseFrom(entry.value());
            long id = number(fields, 1);
            long ttlSeconds = number(fields, 2);
            long remainingSeconds = number(fields, 3);
            if (id == 0 || ttlSeconds > RevisionedStore.MAX_TTL_SECONDS) {
                throw corrupt("lease " + Long.toHexString(id) + " has an invalid id or TTL");
            }
            ttlSeconds = Math.max(RevisionedStore.MIN_TTL_SECONDS, ttlSeconds);
            long leftSeconds = remainingSeconds > 0 ? Math.min(remainingSeconds, ttlSeconds) : ttlSeconds;
            long endsAtMillis = Lease.granted(id, leftSeconds, timeMillis).endsAtMillis();
            leases = leases.plus(id, new Lease(id, ttlSeconds, endsAtMillis, Lease.NO_KEYS));
        }
    }

    private static long number(UnknownFieldSet fields, int field) {
        List<Long> values = fields.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }

    private static long revisionOf(ByteString encoded) {
        long revision = encoded.size() < REVISION_BYTES
                ? -1
                : encoded.asReadOnlyByteBuffer().getLong();
        if (revision < 0 || revision > MAX_REVISION) {
            throw corrupt("a revision number is invalid");
        }
        return revision;
    }

    private static InvalidSnapshotException corrupt(String fault) {
        return new InvalidSnapshotException("it is corrupt: " + fault);
    }
}
