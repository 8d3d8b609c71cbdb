package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.Raft;
import org.uitto.entity.Key;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Clinic;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.SimulatedNetwork;

/**
 * The network holds the write of a call until its repeat in another process was refused, and the reason for that has
 * gone. The write must have no effect, and a later call must succeed.
 */
@Tag("thorough")
class DelayedFirstCallTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final GroupId LOG = new GroupId("shared-main");
    private static final Owner WANTED = new Owner("taken@");

    /** Where the first write is while its repeat is refused. */
    enum Delay {
        /** The network has lost it, so only the proxy has it. */
        LOST,

        LOST_BEFORE_A_FAILOVER,

        /** It reaches the leader soon after the refusal. */
        IN_NETWORK,

        /** Likewise, but it follows a slow read, so its own ask would outlast the call. Only for an update. */
        AFTER_A_SLOW_READ
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "AFTER_A_SLOW_READ")
    void aTransaction(Delay delay) {
        check(
                delay,
                ReplicationException.DuplicateKey.class,
                (_, caller) -> caller.transactions
                        .withTimeout(TIMEOUT)
                        .withIdempotencyKey("anna", "key", "register")
                        .submit(tx -> {
                            caller.beforeWrite.run();
                            tx.create(Owner.KEY, "other", new Owner("other@"));
                            return tx.create(Owner.KEY, "new", WANTED);
                        }));
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateOfARecord(Delay delay) {
        check(
                delay,
                ReplicationException.DuplicateKey.class,
                (run, caller) -> run.records(Owner.KEY)
                        .withTimeout(TIMEOUT)
                        .withIdempotencyKey("key", "rename")
                        .update("old", _ -> {
                            caller.beforeWrite.run();
                            return WANTED;
                        }));
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "AFTER_A_SLOW_READ")
    void theCreationOfARecord(Delay delay) {
        check(delay, ReplicationException.DuplicateKey.class, (run, caller) -> {
            caller.beforeWrite.run();
            return run.records(Owner.KEY)
                    .withTimeout(TIMEOUT)
                    .withIdempotencyKey("key")
                    .create("new", WANTED);
        });
    }

    /** Throws if the address is taken, and so is refused without a write. */
    record Register() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (tx.get(Owner.KEY, "holder").isPresent()) {
                throw new IllegalArgumentException("The address is taken");
            }
            tx.create(Owner.KEY, "new", WANTED);
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "AFTER_A_SLOW_READ")
    void aProcedureThatThrows(Delay delay) {
        check(delay, IllegalArgumentException.class, (_, caller) -> {
            caller.beforeWrite.run();
            return caller.transactions
                    .withTimeout(TIMEOUT)
                    .withIdempotencyKey("anna", "key", "register")
                    .call(new Register());
        });
    }

    private record Caller(Transactions transactions, Runnable beforeWrite) {}

    private static void check(
            Delay delay, Class<? extends Throwable> refusal, BiFunction<EntityRun, Caller, CompletionStage<?>> call) {
        EntityTestKit.in(_ -> Clinic.entities()).seeds(1, 1).check(run -> {
            Records<Owner> owners = run.records(Owner.KEY);
            run.transact(tx -> tx.create(Owner.KEY, "old", new Owner("old@")));
            run.await(owners.create("holder", WANTED));
            NodeId leader = run.cluster().leaderOf(LOG).orElseThrow();
            Raft raft = run.cluster().processOf(leader).orElseThrow().raft();
            Caller other = new Caller(Transactions.simulated(raft, (_, _) -> {}), () -> {});
            SimulatedNetwork network = run.cluster().world().network();
            // The first write has a valid mark then, so that only the fence of its repeat stops it.
            run.await(createWithKey(run.transactions(), "first"));
            Caller delayed = new Caller(run.transactions(), prepare(delay, network, leader));

            assertFails(ReplicationException.UnknownOutcome.class, run, call.apply(run, delayed));
            // The repeat needs no lookup then, which would be a fence itself.
            run.await(on(run, leader, () -> createWithKey(other.transactions, "second")));
            assertFails(refusal, run, on(run, leader, () -> call.apply(run, other)));
            run.await(on(run, leader, () -> owners.delete("holder")));
            if (delay == Delay.LOST_BEFORE_A_FAILOVER) {
                run.cluster().restart(leader);
            }
            network.healAll();
            run.runFor(Duration.ofSeconds(15));

            assertEquals(Optional.empty(), run.lookup(Owner.EMAIL, Key.of("taken@")));
            run.await(call.apply(run, new Caller(run.transactions(), () -> {})));
            assertEquals(Optional.of(WANTED), run.await(owners.find(Owner.EMAIL, Key.of("taken@"))));
        });
    }

    private static CompletionStage<?> createWithKey(Transactions transactions, String id) {
        return transactions
                .withIdempotencyKey("anna", id, id)
                .submit(tx -> tx.create(Owner.KEY, id, new Owner(id + "@")));
    }

    /** Returns what to do to the network right before the first write. */
    private static Runnable prepare(Delay delay, SimulatedNetwork network, NodeId leader) {
        SimulatedNetwork.Link link = new SimulatedNetwork.Link(EntityTypesCluster.CLIENT, leader);
        return switch (delay) {
            case LOST, LOST_BEFORE_A_FAILOVER -> () -> network.isolate(EntityTypesCluster.CLIENT);
            case IN_NETWORK -> () -> network.slow(link, TIMEOUT.plusMillis(100));
            case AFTER_A_SLOW_READ -> {
                // Over half of the timeout, and less than the 400 ms after which a simulated proxy resends.
                network.slow(link, Duration.ofMillis(300));
                yield () -> {};
            }
        };
    }

    /** Makes a call in the process of {@code node}. */
    static CompletionStage<?> on(EntityRun run, NodeId node, Supplier<CompletionStage<?>> call) {
        CompletableFuture<CompletionStage<?>> started = new CompletableFuture<>();
        run.cluster().world().node(node).execute(() -> started.complete(call.get()));
        return run.await(started);
    }

    static void assertFails(Class<? extends Throwable> type, EntityRun run, CompletionStage<?> call) {
        assertInstanceOf(
                type,
                assertThrows(CompletionException.class, () -> run.await(call)).getCause());
    }
}
