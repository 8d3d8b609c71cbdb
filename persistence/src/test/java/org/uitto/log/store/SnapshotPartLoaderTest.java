package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.junit.jupiter.api.Test;
import org.uitto.log.store.SnapshotPartLoader.Part;
import scala.Option;

/** Tests how store replies are matched to snapshot parts, and which parts are cached. */
class SnapshotPartLoaderTest {
    private static final Part ONE = new Part(0, 1);
    private static final Part TWO = new Part(0, 2);

    private final List<Part> asked = new ArrayList<>();
    private final List<String> taken = new ArrayList<>();
    private final SnapshotPartLoader loader = new SnapshotPartLoader(asked::add);

    private void read(Part part) {
        loader.read(
                part,
                (bytes, failure) -> taken.add(part.number() + "="
                        + (bytes != null ? "" + bytes[0] : failure != null ? failure.getMessage() : "none")));
    }

    private void loaded(int content) {
        loader.onLoaded(new LoadSnapshotResult(
                Option.apply(SelectedSnapshot.create(new SnapshotMetadata("slot", 1, 1), new byte[] {(byte) content})),
                1));
    }

    @Test
    void asksForOnePartAtATimeAndAnswersInOrder() {
        read(ONE);
        read(TWO);
        assertEquals(List.of(ONE), asked);

        loaded(11);
        assertEquals(List.of(ONE, TWO), asked);
        loaded(22);

        assertEquals(List.of("1=11", "2=22"), taken);
    }

    @Test
    void concurrentReadsOfAPartShareOneLoad() {
        read(ONE);
        read(ONE);
        read(ONE);
        read(TWO);
        loaded(11);

        assertEquals(List.of(ONE, TWO), asked);
        assertEquals(List.of("1=11", "1=11", "1=11"), taken);
    }

    @Test
    void cachesTheLastPart() {
        read(ONE);
        loaded(11);
        read(ONE);
        assertEquals(List.of(ONE), asked);
        read(TWO);
        loaded(22);
        read(ONE);

        assertEquals(List.of(ONE, TWO, ONE), asked);
        assertEquals(List.of("1=11", "1=11", "2=22"), taken);
    }

    @Test
    void reportsMissingAndFailedPartsWithoutCachingThem() {
        read(ONE);
        loader.onLoaded(new LoadSnapshotResult(Option.empty(), 1));
        read(ONE);
        loader.onFailed(new IllegalStateException("broken"));
        read(ONE);

        assertEquals(List.of("1=none", "1=broken"), taken);
        assertEquals(List.of(ONE, ONE, ONE), asked);
    }

    @Test
    void ignoresAnUnsolicitedReply() {
        loaded(99);
        read(ONE);
        loaded(11);

        assertEquals(List.of("1=11"), taken);
    }

    @Test
    void doesNotCacheLoadsRequestedBeforeInvalidation() {
        read(ONE);
        read(TWO);
        loader.invalidate();
        loaded(11);
        loaded(22);
        read(TWO);
        loaded(33);
        read(TWO);

        assertEquals(List.of(ONE, TWO, TWO), asked);
        assertEquals(List.of("1=11", "2=22", "2=33", "2=33"), taken);
    }

    @Test
    void invalidationClearsTheCache() {
        read(ONE);
        loaded(11);
        loader.invalidate();
        read(ONE);

        assertEquals(List.of(ONE, ONE), asked);
    }
}
