package org.uitto.recovery.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.log.Configuration;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.platform.Platform;

/** Tests which storages a survivor fences when it joins a recovered group. */
class ForcedReconfigurationTest {
    private static final GroupIdentity FORMER = new GroupIdentity(7);
    private static final NodeId BEST = new NodeId("best");
    private static final NodeId EARLIER = new NodeId("earlier");
    private static final NodeId LAST = new NodeId("last");
    private static final NodeId LOST = new NodeId("lost");
    private static final StorageId LOST_STORAGE = new StorageId(2);
    private static final Configuration ALL = Configuration.of(List.of(BEST, EARLIER, LAST, LOST));

    /** The log of the last survivor lacks the other two, lacks their storages, or names their former storages. */
    static Stream<Configuration> configurationsOfTheLastSurvivor() {
        return Stream.of(
                Configuration.of(List.of(LAST, LOST)),
                ALL,
                ALL.with(BEST, new StorageId(3)).with(EARLIER, new StorageId(4)));
    }

    @ParameterizedTest
    @MethodSource("configurationsOfTheLastSurvivor")
    void fencesTheLostNodeButNotTheSurvivorsThatHaveRecovered(Configuration known) {
        StorageRecord best = storageAfter(disk -> survivor(BEST, ALL, Map.of())
                .bootstrap(new LogPosition(1, 1), 1, new TreeMap<>(Map.of(BEST, "127.0.0.1:1")), disk));
        GroupIdentity successor = best.group().orElseThrow();
        StorageRecord earlier =
                storageAfter(disk -> survivor(EARLIER, ALL, Map.of()).discardAndJoin(successor, disk));
        Map<NodeId, StorageId> announced = Map.of(BEST, best.own(), EARLIER, earlier.own(), LOST, LOST_STORAGE);

        StorageRecord last =
                storageAfter(disk -> survivor(LAST, known, announced).discardAndJoin(successor, disk));

        assertTrue(last.isFenced(LOST_STORAGE));
        assertFalse(last.isLost(best.own()));
        assertFalse(last.isLost(earlier.own()));
    }

    @Test
    void sparesAnUnrecognizedStorageIfTheLogNamesAnotherForThatPeer() {
        StorageId former = new StorageId(3);
        StorageId announced = new StorageId(5);

        StorageRecord last = storageAfter(disk -> survivor(LAST, ALL.with(BEST, former), Map.of(BEST, announced))
                .discardAndJoin(FORMER.successor(1), disk));

        assertTrue(last.isFenced(former));
        assertFalse(last.isLost(announced));
    }

    /** Returns a node of the former group whose log has only {@code configuration}. */
    private static ForcedReconfiguration survivor(
            NodeId self, Configuration configuration, Map<NodeId, StorageId> announced) {
        InMemoryLog log = new InMemoryLog();
        log.apply(LogRewriter.configurationEntry(LogPosition.ZERO, 1, configuration));
        StorageRecord storage = StorageRecord.initial(new StorageId(1)).withGroup(FORMER);
        for (Map.Entry<NodeId, StorageId> peer : announced.entrySet()) {
            storage = storage.withPeerIfAbsent(peer.getKey(), peer.getValue());
        }
        return new ForcedReconfiguration(
                new Recovered(log, TermAndVote.INITIAL, storage, new NodeIncarnation(storage.own(), 1, 0)),
                self,
                Platform.jvm());
    }

    private static StorageRecord storageAfter(Consumer<Consumer<List<LogMutation>>> change) {
        List<LogMutation> written = new ArrayList<>();
        change.accept(written::addAll);
        return ((StorageSaved) written.getLast()).value();
    }
}
