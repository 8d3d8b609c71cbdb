package org.uitto.samples.etcd;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.ibm.etcd.api.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.uitto.samples.etcd.database.AuthBuckets;
import org.uitto.samples.etcd.database.DatabaseFile;
import org.uitto.samples.etcd.database.DatabaseFile.Bucket;
import org.uitto.samples.etcd.database.DatabaseFile.Entry;

/**
 * Converts a store to the contents of an etcd database with the same keys, revisions, leases and users, so that etcd's tools
 * can read it.
 */
final class EtcdDatabaseExporter {
    /** The keys of the bucket {@code meta} that hold the compaction revision. */
    static final List<String> COMPACTION_KEYS = List.of("finishedCompactRev", "scheduledCompactRev");

    private EtcdDatabaseExporter() {}

    static DatabaseFile of(Store store) {
        return new DatabaseFile(List.of(
                empty("alarm"),
                AuthBuckets.status(store.auth()),
                AuthBuckets.roles(store.auth()),
                AuthBuckets.users(store.auth()),
                empty("cluster"),
                new Bucket("key", () -> changes(store)),
                new Bucket("lease", () -> leases(store)),
                empty("members"),
                empty("members_removed"),
                new Bucket("meta", () -> compaction(store))));
    }

    private static Bucket empty(String name) {
        return new Bucket(name, List.<Entry>of()::iterator);
    }

    /** Returns the latest version of each key at the oldest revision, followed by all later changes. */
    private static Iterator<Entry> changes(Store store) {
        Revision oldest = store.oldest();
        Stream<KeyValue> first =
                oldest.keys().values().stream().sorted(Comparator.comparingLong(KeyValue::getModRevision));
        Stream<KeyValue> later =
                store.from(oldest.number() + 1).stream().flatMap(revision -> revision.changes().stream());
        return Iterators.transform(Stream.concat(first, later).iterator(), new Numbering()::entry);
    }

    /** Keys each change by its revision and its sub-revision, the position within that revision. */
    private static final class Numbering {
        private long revision;
        private long subRevision;

        Entry entry(KeyValue change) {
            subRevision = change.getModRevision() == revision ? subRevision + 1 : 0;
            revision = change.getModRevision();
            return Revision.isDeletion(change)
                    ? new Entry(
                            key(revision, subRevision).concat(ByteString.copyFromUtf8("t")),
                            KeyValue.newBuilder()
                                    .setKey(change.getKey())
                                    .build()
                                    .toByteString())
                    : new Entry(key(revision, subRevision), change.toByteString());
        }
    }

    private static ByteString key(long revision, long subRevision) {
        return ByteString.copyFrom(ByteBuffer.allocate(17)
                .putLong(revision)
                .put((byte) '_')
                .putLong(subRevision)
                .flip());
    }

    private static Iterator<Entry> leases(Store store) {
        return store.leases().stream()
                .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id()))
                .map(lease -> new Entry(bytes(lease.id()), encode(lease)))
                .iterator();
    }

    private static ByteString bytes(long number) {
        return ByteString.copyFrom(ByteBuffer.allocate(8).putLong(number).flip());
    }

    /** Encodes etcd's internal {@code Lease} message: field 1 is the id, field 2 the TTL. */
    private static ByteString encode(Lease lease) {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream message = CodedOutputStream.newInstance(bytes);
        try {
            message.writeInt64(1, lease.id());
            message.writeInt64(2, lease.ttlSeconds());
            message.flush();
        } catch (IOException e) {
            throw new IllegalStateException("Unexpected failure writing to memory", e);
        }
        return bytes.toByteString();
    }

    private static Iterator<Entry> compaction(Store store) {
        return store.compactedRevision() <= 0
                ? List.<Entry>of().iterator()
                : COMPACTION_KEYS.stream()
                        .map(name -> new Entry(ByteString.copyFromUtf8(name), key(store.compactedRevision(), 0)))
                        .iterator();
    }
}
