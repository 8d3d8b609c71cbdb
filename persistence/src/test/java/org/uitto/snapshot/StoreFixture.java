package org.uitto.snapshot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A snapshot store on a simulated disk, with strings as snapshots. */
final class StoreFixture {
    static final UUID STORE_ID = new UUID(1, 2);
    static final StoreSettings SETTINGS = new StoreSettings("owner", STORE_ID, 0, true);

    final List<String> warnings = new ArrayList<>();
    final SimulatedFolder folder;
    final SnapshotFiles store;

    StoreFixture(SimulatedFolder folder, StoreSettings settings) throws IOException {
        this.folder = folder;
        this.store = SnapshotFiles.open(folder, settings, warnings::add);
    }

    StoreFixture(SimulatedFolder folder) throws IOException {
        this(folder, SETTINGS);
    }

    StoreFixture() throws IOException {
        this(new SimulatedFolder());
    }

    static SnapshotContent content(String text) {
        return new SnapshotContent(new byte[] {1, 2, 3}, text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(StoredSnapshot stored) {
        return new String(stored.content().body(), StandardCharsets.UTF_8);
    }

    /** Saves with a timestamp of 1,000 times the sequence number. */
    void save(String persistenceId, long sequenceNr, String text) {
        store.save(persistenceId, sequenceNr, 1000 * sequenceNr, content(text));
    }

    Optional<String> load(String persistenceId) throws IOException {
        return loadUpTo(persistenceId, Long.MAX_VALUE);
    }

    Optional<String> loadUpTo(String persistenceId, long sequenceNr) throws IOException {
        return store.load(persistenceId, key -> key.sequenceNr() <= sequenceNr).map(StoreFixture::text);
    }

    /** The one file of a snapshot. */
    String file(String persistenceId, long sequenceNr) {
        String start = FileNames.stem(persistenceId) + "-" + sequenceNr + "-";
        return folder.snapshots().stream()
                .filter(name -> name.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    /** Corrupts the last byte of the serialized snapshot. */
    void corrupt(String name) {
        byte[] bytes = folder.get(name);
        bytes[bytes.length - Integer.BYTES - 1] ^= 1;
        folder.put(name, bytes);
    }

    /** The same disk after a restart of the process. */
    StoreFixture reopened() throws IOException {
        store.close();
        return new StoreFixture(folder);
    }
}
