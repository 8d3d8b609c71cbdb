package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.Stores;
import org.uitto.testkit.internal.store.SimulatedStoreProvider;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** The new group of a split fills its disk store from that of its parent. */
class StoreOpenerTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final SliceRange KEPT = new SliceRange(0, 1, 0, 512);
    private static final SliceRange MOVED = new SliceRange(1, 1, 512, EntityTypeKey.SLICES);

    private final World world = World.ofSeed(1);
    private final ActorSystem<?> system =
            world.boot(SimulationConfig.defaults()).system();
    private final List<StoreException.Kind> failures = new ArrayList<>();
    private final DiskStore parent = newStore();

    @Test
    void aParentKeepsRunningIfANewGroupAsksForSlicesThatItHasJustReleased() {
        parent.writer.write(tableOf(KEPT));

        assertEquals(StoreException.Kind.CLOSED, failureOfHandover());
        assertEquals(List.of(), failures);
    }

    @Test
    void aParentFailsIfItCannotWriteTheSlices() {
        world.disks().of(NODE).failWrites(true);

        assertEquals(StoreException.Kind.IO, failureOfHandover());
        assertEquals(List.of(StoreException.Kind.IO), failures);
    }

    private StoreException.Kind failureOfHandover() {
        StoreOpener opener = new StoreOpener(newStore());
        return assertThrows(StoreException.class, () -> opener.fromHandover(tableOf(MOVED), "handover"))
                .kind();
    }

    private EntityTable tableOf(SliceRange range) {
        return EntityTable.NONE.withRange(range).storedIn(DiskRecords.of(parent, SliceCounts.ZERO, SliceCounts.ZERO));
    }

    private DiskStore newStore() {
        var setup = new StateStore.Setup(
                "entities-Note",
                new Stores(system, true, new SimulatedStoreProvider(world, world.node(NODE))),
                Runnable::run,
                failure -> failures.add(failure.kind()),
                () -> {},
                () -> {},
                () -> true,
                _ -> {},
                Optional::empty);
        DiskViews noViews = (DiskViews) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DiskViews.class}, (_, _, _) -> null);
        return new DiskStore(
                EntityTypeKey.create(Object.class, "Note"),
                system,
                setup,
                _ -> false,
                _ -> noViews,
                new VersionDifferences());
    }
}
