package org.uitto.samples.etcd;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Permission;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.uitto.samples.etcd.auth.AuthChange;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.database.DatabaseFile;
import org.uitto.samples.etcd.database.InvalidSnapshotException;
import org.uitto.samples.etcd.database.SnapshotFile;
import org.uitto.samples.fuzz.FuzzTarget;

/**
 * Imports an etcd database, with its checksums corrected. A store that was imported must export a snapshot that imports with the same keys.
 */
public final class SnapshotFuzzTarget implements FuzzTarget {
    private static final Limits LIMITS = new Limits(8, 1 << 20, 1 << 20, 1);
    private static final int PAGE_BYTES = 512;
    private static final int META_CHECKSUM_AT = 72;

    @Override
    public List<byte[]> seeds() throws IOException {
        Store store = Store.EMPTY.with(Lease.granted(7, 60, 0));
        for (int i = 0; i < 6; i++) {
            RevisionBuilder revision = new RevisionBuilder(store);
            var key = bytes("k" + i % 4);
            revision.put(key, revision.keys().get(key), bytes("v"), i == 3 ? 7 : 0);
            revision.delete(new KeySpan(bytes("k" + (i + 2) % 8), ByteString.EMPTY));
            store = revision.build();
        }
        AuthState auth = AuthState.EMPTY;
        for (AuthChange change : List.of(
                AuthChange.ofSecret(AuthChange.Kind.ADD_USER, "root", bytes("hash")),
                AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "team"),
                AuthChange.ofPermission(
                        AuthChange.Kind.GRANT_PERMISSION,
                        "team",
                        Permission.newBuilder().setKey(bytes("k")).build()),
                AuthChange.of(AuthChange.Kind.GRANT_ROLE, "root", "root"),
                AuthChange.ofSecret(AuthChange.Kind.ENABLE, "", bytes("key")))) {
            auth = change.applyTo(auth);
        }
        RevisionBuilder large = new RevisionBuilder(store);
        large.put(bytes("needs a branch and an overflow page"), null, bytes("x".repeat(4_200)), 0);
        return List.of(compact(export(store)), compact(export(store.with(auth).compacted(4))), export(large.build()));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static byte[] export(Store store) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        EtcdDatabaseExporter.of(store).writeTo(file::writeBytes);
        return file.toByteArray();
    }

    /** Rewrites a database with small pages and inline buckets, so that few mutations fall on unused bytes. */
    private static byte[] compact(byte[] database) throws IOException {
        List<DatabaseFile.Entry> buckets = new ArrayList<>();
        open(database)
                .forEachBatch(batch -> buckets.add(new DatabaseFile.Entry(
                        bytes(batch.bucket()), ByteString.copyFrom(new byte[16]).concat(leaf(batch.entries())))));
        ByteString root = leaf(buckets);
        byte[] file = new byte[PAGE_BYTES + root.size()];
        ByteBuffer pages = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        pages.put(database, 0, META_CHECKSUM_AT).putInt(24, PAGE_BYTES).putLong(32, 1);
        pages.put(PAGE_BYTES, root.toByteArray()).putInt(PAGE_BYTES + 12, (root.size() - 1) / PAGE_BYTES);
        return file;
    }

    private static ByteString leaf(List<DatabaseFile.Entry> entries) {
        ByteBuffer table = ByteBuffer.allocate(16 + 16 * entries.size()).order(ByteOrder.LITTLE_ENDIAN);
        table.putLong(0).putShort((short) 2).putShort((short) entries.size()).putInt(0);
        ByteString data = ByteString.EMPTY;
        for (DatabaseFile.Entry entry : entries) {
            int offset = table.remaining() + data.size();
            table.putInt(0)
                    .putInt(offset)
                    .putInt(entry.key().size())
                    .putInt(entry.value().size());
            data = data.concat(entry.key()).concat(entry.value());
        }
        return ByteString.copyFrom(table.flip()).concat(data);
    }

    private static SnapshotFile open(byte[] database) throws IOException {
        int length = (database.length / PAGE_BYTES + 1) * PAGE_BYTES;
        byte[] file = Arrays.copyOf(database, length + 32);
        long checksum = 0xcbf29ce484222325L; // FNV-1a
        for (int i = 16; i < META_CHECKSUM_AT; i++) {
            checksum = (checksum ^ (file[i] & 0xff)) * 0x100000001b3L;
        }
        ByteBuffer target = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).putLong(META_CHECKSUM_AT, checksum);
        target.put(length, Hashing.sha256().hashBytes(file, 0, length).asBytes());
        return new SnapshotFile(
                (position, bytes) -> target.get(Math.toIntExact(position), bytes), file.length, 1 << 20);
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        Store imported;
        try {
            imported = SnapshotImporter.load(open(input), LIMITS);
        } catch (InvalidSnapshotException _) {
            return false;
        }
        Store again = SnapshotImporter.load(open(export(imported)), LIMITS);
        FuzzTarget.check(
                again.revision() == imported.revision()
                        && again.latest().keys().equals(imported.latest().keys())
                        && again.auth().users().equals(imported.auth().users()),
                () -> "The export of the imported store has other keys or users");
        return true;
    }
}
