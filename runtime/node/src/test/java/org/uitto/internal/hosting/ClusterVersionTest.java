package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.hosting.ClusterVersion.PENDING;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;

/** Tests a node on which a new group has loaded its empty log while other replicas are still starting. */
class ClusterVersionTest {
    private static final GroupId NEW = new GroupId("new");
    private static final GroupId LOADING = new GroupId("loading");
    private static final GroupId QUEUED = new GroupId("queued");

    private final List<Integer> saved = new ArrayList<>();
    private final ClusterVersion version =
            new ClusterVersion(_ -> saved::add, () -> Set.of(NEW, LOADING, QUEUED), QUEUED::equals);

    ClusterVersionTest() {
        version.onLoaded(NEW, 0);
    }

    @Test
    void aRecordMakesTheLogsUnnecessary() {
        assertEquals(PENDING, version.orElse(() -> 4));

        version.onRecord(2);

        assertEquals(2, version.orElse(() -> 4));
    }

    @Test
    void waitsForAllStoredLogsAndTakesTheHighestVersion() {
        version.onNoRecord(Optional.of(Set.of(NEW, LOADING, QUEUED)));
        version.onLoaded(LOADING, 1);
        assertEquals(PENDING, version.orElse(() -> 4));

        version.onLoaded(QUEUED, 3);

        assertEquals(3, version.orElse(() -> 4));
        assertEquals(List.of(3), saved);
    }

    @Test
    void anUnreadableLogCountsAsTheFirstVersion() {
        version.onNoRecord(Optional.of(Set.of(NEW, LOADING)));

        version.onUnreadable(LOADING);

        assertEquals(1, version.orElse(() -> 4));
    }

    @Test
    void withoutAListOfLogsWaitsOnlyForReplicasWithAStartPermit() {
        version.onNoRecord(Optional.empty());
        assertEquals(PENDING, version.orElse(() -> 4));

        version.onLoaded(LOADING, 0);

        assertEquals(4, version.orElse(() -> 4));
    }

    @Test
    void aFailedJournalIsNotTakenForANewCluster() {
        version.onJournalFailure();
        assertEquals(1, version.orElse(() -> 4));
        version.onLoaded(LOADING, 3);
        assertEquals(3, version.orElse(() -> 4));
    }
}
