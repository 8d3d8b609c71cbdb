package org.uitto.replicated.internal.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.shared.SharedStubs.stub;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.snapshot.SnapshotDisk;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/** A shared log gives each part the files that the restored snapshot has for it. */
class SharedStoreTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());

    private final SharedState state = SharedState.EMPTY.withPart("first", 1, new SuspendedPart(null));
    private final Catalog.Row row = Objects.requireNonNull(state.catalog.find("first"));
    private final List<StoreFile> files = List.of(new StoreFile(row.number() + "_CURRENT", 16, 1));
    private final PartRunners runners;
    private final SharedStore store;

    SharedStoreTest() {
        var folders = new SnapshotFolders(SnapshotDisk.none(), new NodeId("a"), new GroupId("shared-main"), () -> 0);
        PartHost host = stub(PartHost.class, (method, _) -> method.equals("folders") ? folders : Map.of());
        StateMachineContext context = SharedStubs.context(KIT.system());
        runners = new PartRunners(
                new SharedLog(new SharedAddressing(_ -> EntityAddressing.NONE), _ -> {}),
                context,
                host,
                stub(PartRunners.Listener.class, (_, _) -> null));
        store = new SharedStore(runners, host, Objects.requireNonNull(context.storage()));
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void anOpenedSnapshotKeepsItsFilesIfThePreviousStateIsDiscardedMeanwhile() {
        SharedState opened = store.open(new StateStore.Saved(state, "folder", files))
                .toCompletableFuture()
                .join();

        store.restore(SharedState.EMPTY);
        assertEquals(List.of(), runners.snapshots.files.of(row));
        store.restore(opened);

        assertEquals(files, runners.snapshots.files.of(row));
    }
}
