package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.protocol.CommandTraceContexts;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ReplicaInput.LocalCommands;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.release.ReleaseChecks;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.ReplicaSettings;

class WaitingReadsTest {
    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    /** Returns the error code with which a replica that has these parts postpones a read. */
    private ErrorCode postponedWith(@Nullable Object parts) {
        return failureOf(parts, false, WaitingReads::postpone).code();
    }

    /** Passes a read to a replica whose command handler throws. */
    @SuppressWarnings("unchecked")
    private Failed failureOf(
            @Nullable Object parts, boolean redirectsFailures, BiConsumer<WaitingReads<?, ?, ?>, ReadBatch> receiver) {
        var machine = (StateMachine<Object, Object, Object>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (_, method, _) -> method.getName().equals("parts") ? parts : null);
        var applied = new CommittedState<>(machine, EntityAddressing.NONE, new ValueCodec(kit.system()), _ -> {});
        TestProbe<ProxyInput> proxy = kit.createTestProbe();
        var settings = new ReplicaSettings(10, 1 << 20, 1_000, 1_000, 1 << 20, Duration.ofHours(1), 10);
        var limits = new EventAndReplySizeLimits(settings, LargeMessages.get(kit.system()));

        var reads = new WaitingReads<>(
                applied,
                (_, _) -> {
                    throw new IllegalStateException("unreadable");
                },
                applied.codec(),
                settings,
                limits,
                () -> 0,
                () -> {},
                Runnable::run,
                _ -> Optional.empty(),
                () -> redirectsFailures,
                () -> true);
        receiver.accept(
                reads,
                new ReadBatch(
                        proxy.ref(),
                        1,
                        1,
                        0,
                        new LocalCommands(List.of("read"), CommandTraceContexts.NONE),
                        false,
                        true));

        return (Failed) proxy.expectMessageClass(ReadResults.class).results().getFirst();
    }

    /** The read of a shared type may be for an entity, so it must not fail as a missing view. */
    @Test
    void aSharedLogPostponesAReadBecauseItsTypeIsStarting() {
        Object parts =
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Parts.class}, (_, _, _) -> fail());

        assertEquals(ErrorCode.PART_STARTING, postponedWith(parts));
        assertEquals(ErrorCode.READ_DELAYED, postponedWith(null));
    }

    /** A client that has its read index from the leader can reach a canary before the leader does. */
    @Test
    void aCanaryThatKnowsNoLeaderYetRedirectsAFailedRead() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.withReleaseChecks(ReleaseChecks::onUnusableData);
            var read = new Words.Act((_, _) -> {
                throw new IllegalStateException("unreadable");
            });

            harness.replica.tell(
                    new ReadBatch(harness.proxy.ref(), 1, 1, 1, new LocalCommands(List.of(read)), false, false));

            var results = harness.proxy.expectMessageClass(ReadResults.class, ReplicaHarness.TIMEOUT);
            assertEquals(Failure.NOT_LEADER, ((Failed) results.results().getFirst()).failure());
        }
    }

    /** The leader may run a release that can read what a canary cannot. */
    @Test
    void aFailedReadGoesToTheLeaderOnlyIfThatMayServeIt() {
        assertEquals(
                Failure.NOT_LEADER,
                failureOf(null, true, (reads, batch) -> reads.add(batch, false)).failure());
        assertEquals(
                Failure.REJECTED,
                failureOf(null, false, (reads, batch) -> reads.add(batch, false))
                        .failure());
    }
}
