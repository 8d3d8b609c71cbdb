package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.Notebook.POISON;
import static org.uitto.entity.Notebook.VICTIM;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.Notebook.Fault;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.LargeObjects;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;

/** Tests failed entities in a host without Raft: which events are retained, and how they are applied later. */
class EntityFailuresTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString("uitto.entities.awake = 2")
            .withFallback(Notebook.REGISTRATIONS)
            .withFallback(ConfigFactory.load()));

    /** The host of one replica, with its state. */
    private static final class Host {
        final ReplicatedBehaviorTestKit<EntityCommand<Notebook.Command>, EntityEvent, EntityTable> handlers;
        final StateMachine<?, EntityEvent, EntityTable> machine;
        EntityTable state;

        Host(Supplier<Fault> fault) {
            var host = new MachineHandlers<>(
                    Entity.of(
                            Notebook.KEY,
                            context -> new Notebook(
                                    context.getEntityId(),
                                    fault.get(),
                                    KIT.system().ignoreRef())),
                    KIT.system(),
                    () -> 0);
            handlers = ReplicatedBehaviorTestKit.of(host);
            machine = host.machine;
            state = handlers.emptyState();
        }

        Host(Fault fault) {
            this(() -> fault);
        }

        List<EntityEvent> write(String id, String line) {
            var handled = handlers.handle(
                    state, new ShardingEnvelope<>(id, new Notebook.Write(line, ReplicatedBehaviorTestKit.replyTo())));
            state = handled.state();
            return handled.events();
        }

        Object show(String id) {
            return handlers.handle(
                            state, new ShardingEnvelope<>(id, new Notebook.Show(ReplicatedBehaviorTestKit.replyTo())))
                    .reply();
        }

        void apply(List<EntityEvent> events) {
            state = machine.apply(state, events);
        }

        /** Returns a host with other code that has restored a snapshot of this one. */
        Host restartedWith(Fault fault) throws IOException {
            LargeObjects snapshots = LargeObjects.of(KIT.system());
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            ClassShapes shapes = snapshots.write(state, piece -> bytes.writeBytes(piece.toArray()));
            Notebook.ofClasses = fault;
            Host next = new Host(fault);
            String manifest = Integer.toString(KryoCodec.get(KIT.system()).idOf(state));
            next.state = next.machine.restore(snapshots.read(
                    manifest, new ByteArrayInputStream(bytes.toByteArray()), bytes.size(), shapes, ReadMode.PLAIN));
            return next;
        }

        byte[] bytes() throws IOException {
            return KryoCodec.get(KIT.system()).toBytes(state);
        }
    }

    @AfterEach
    void fixClasses() {
        Notebook.ofClasses = Fault.NONE;
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static EntityEvent written(String id, String line) {
        return new Happened(id, new Notebook.Written(line));
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_HANDLER", "NULL_STATE", "IS_DELETED", "FACTORY", "EMPTY_STATE"})
    void failsOnlyTheEntityAndNamesItAndTheEvent(Fault fault) throws IOException {
        Host host = new Host(fault);

        host.apply(List.of(written(VICTIM, POISON), written("other", "one"), written(VICTIM, "later")));

        assertEquals("one", host.show("other"));
        String error = assertThrows(IllegalStateException.class, () -> host.show(VICTIM))
                .getMessage();
        assertTrue(
                String.valueOf(error)
                        .startsWith(
                                "Notebook entity \"victim\" cannot apply event org.uitto.entity.Notebook$Written: "),
                error);
        assertThrows(IllegalStateException.class, () -> host.write(VICTIM, "refused"));
        assertEquals(1, host.machine.failures(host.state).count());
        assertEquals(
                "poison later",
                host.restartedWith(fault).restartedWith(Fault.NONE).show(VICTIM));
    }

    /** Includes timers, deletions, restarts with every fault, and states that span several snapshot chunks. */
    @Tag("thorough")
    @Test
    void convergesToTheBytesOfAReplicaThatNeverFailed() throws IOException {
        List<String> lines = List.of(POISON, POISON, Notebook.END, Notebook.REMIND, "a", "b", "é".repeat(70_000));
        List<Fault> faults = List.of(Fault.values());
        int failedCount = 0;
        for (int seed = 0; seed < 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Host leader = new Host(Fault.NONE);
            Host follower = new Host(Fault.NONE);
            for (int round = 0; round < 8; round++) {
                Notebook.ofClasses = Fault.NONE;
                List<EntityEvent> log = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                    String id = List.of(VICTIM, "x", "y", "z").get(random.nextInt(4));
                    log.addAll(leader.write(id, lines.get(random.nextInt(lines.size()))));
                }
                follower.apply(log);
                follower = follower.restartedWith(faults.get(random.nextInt(faults.size())));
                failedCount += follower.state.failedCount();
            }

            assertArrayEquals(leader.bytes(), follower.restartedWith(Fault.NONE).bytes(), "seed " + seed);
        }
        assertTrue(failedCount > 40, "failed entities: " + failedCount);
    }

    @Test
    void recoversFromATemporaryFaultWithoutARestart() {
        AtomicReference<Fault> fault = new AtomicReference<>(Fault.FACTORY);
        Host host = new Host(() -> Optional.ofNullable(fault.get()).orElseThrow());
        host.apply(List.of(written(VICTIM, "one")));

        fault.set(Fault.NONE);

        assertEquals("one", host.show(VICTIM));
        host.write(VICTIM, "two");
        assertEquals("one two", host.show(VICTIM));
        assertEquals(FailedEntities.NONE, host.machine.failures(host.state));
    }

    @Test
    void reportsAnEntityWhoseFactoryThrowsForACommand() throws IOException {
        Host old = new Host(Fault.NONE);
        old.write(VICTIM, "one");
        Host host = old.restartedWith(Fault.FACTORY);

        assertThrows(IllegalStateException.class, () -> host.show(VICTIM));

        assertEquals(
                List.of(new FailedEntities.Failure(VICTIM, "", "java.lang.AssertionError")),
                host.machine.failures(host.state).named());
        assertTrue(host.machine.checksum(host.state).isPresent());
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_HANDLER", "NULL_STATE", "IS_DELETED"})
    void rejectsANewEventInsteadOfFailingTheEntity(Fault fault) {
        Host host = new Host(fault);
        host.write(VICTIM, "one");

        assertThrows(Throwable.class, () -> host.write(VICTIM, POISON));

        assertEquals("one", host.show(VICTIM));
        assertEquals(FailedEntities.NONE, host.machine.failures(host.state));
    }

    @Test
    void countsAllFailedEntitiesAndNamesOnlySome() {
        Host host = new Host(Fault.EVENT_HANDLER);
        for (int i = 0; i < 30; i++) {
            host.apply(List.of(written("id-" + i, POISON)));
        }

        host.apply(List.of(new Deleted("id-0")));

        assertEquals(29, host.machine.failures(host.state).count());
        assertEquals(
                FailedEntities.MAX_NAMED,
                host.machine.failures(host.state).named().size());
        assertEquals("", host.show("id-0"));
    }

    @Tag("thorough")
    @Test
    void aSimulationReportsAnEntityThatFailsOnAFollower() {
        IdentityHashMap<Object, Integer> activations = new IdentityHashMap<>();
        var kit = ReplicatedTestKit.<EntityCommand<Notebook.Command>, EntityEvent, EntityTable>in(
                        "notebooks",
                        system -> Entity.of(Notebook.KEY, context -> {
                                    if (context.getEntityId().equals(VICTIM)
                                            && activations.merge(system, 1, Integer::sum) > 1) {
                                        throw new IllegalStateException("works only on the first node");
                                    }
                                    return new Notebook(context.getEntityId(), Fault.NONE, system.ignoreRef());
                                })
                                .host(system, EntityHostParameters.singleGroup()))
                .config(Notebook.REGISTRATIONS)
                .clients(1)
                .commands(
                        3, (_, replyTo) -> new ShardingEnvelope<>(VICTIM, new Notebook.Write("one", replyTo.narrow())))
                .seeds(1, 1);

        Throwable failure = assertThrows(AssertionError.class, () -> kit.check(Models.none()));

        assertTrue(String.valueOf(failure.getMessage()).contains("\"victim\" cannot apply event"), failure::toString);
    }

    @Test
    void aRehearsalThrowsTheFailure() {
        Host host = new Host(Fault.EVENT_HANDLER);

        Throwable failure = assertThrows(
                IllegalStateException.class, () -> host.handlers.apply(host.state, written(VICTIM, POISON)));

        assertTrue(String.valueOf(failure.getMessage()).contains("\"victim\" cannot apply event"), failure::toString);
    }
}
