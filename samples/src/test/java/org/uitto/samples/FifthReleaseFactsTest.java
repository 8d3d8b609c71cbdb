package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.samples.PaymentNode.KEY;
import static org.uitto.samples.PaymentNode.TIMEOUT;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.samples.PaymentNode.WithFee;
import org.uitto.samples.PaymentNode.WithTip;

/** Snapshots and event requests carry facts about classes before the upgrade, so version 0.5 must read both. */
@Tag("long")
@Timeout(300)
class FifthReleaseFactsTest {
    private static final String READ = new WithTip(100, 0).toString();

    private final int port = PortAllocator.next();

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aRemovalFromBeforeTheUpgradeStaysReadableInBothVersions() throws Exception {
        runFifth(WithFee.class, 100, new WithFee(100, 3).toString(), () -> {});
        run(node(WithTip.class), system -> {
            assertEquals(READ, PaymentNode.pay(system, 0));
            waitAtMost(TIMEOUT)
                    .until(
                            () -> Raft.get(system)
                                    .operations()
                                    .status(KEY.group(), "127.0.0.1:" + port, TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                                    .group(),
                            group -> group.log().snapshot().isPresent()
                                    && group.disk().writesUnderWay() == 0);
        });

        runFifth(WithTip.class, 0, READ, this::streamOnClient);

        run(node(WithTip.class), system -> {
            assertEquals(READ, PaymentNode.pay(system, 0));
            Raft.get(system)
                    .operations()
                    .changeMembers(KEY.group(), MembershipChange.NONE.agreeingOn(ProtocolVersion.SIXTH), TIMEOUT)
                    .toCompletableFuture()
                    .join();
        });
        run(node(WithTip.class), system -> {
            assertEquals(READ, PaymentNode.pay(system, 0));
            assertTrue(KryoCodec.get(system).versions().removals().isEnforced());
            assertStreams(system);
            streamOnClient();
        });
    }

    private void streamOnClient() {
        run(
                settings(WithTip.class, 0) + "uitto.contact-points = [\"127.0.0.1:" + port + "\"]",
                FifthReleaseFactsTest::assertStreams);
    }

    private static void assertStreams(ActorSystem<?> system) {
        String events = Events.of(system)
                .currentEventsBySlices(KEY, 0, 1023, EventOffset.NONE)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join()
                .toString();
        assertTrue(events.contains(READ), events);
    }

    private static String settings(Class<?> event, int ownPort) {
        return PaymentNode.settings(ownPort) + "uitto.kryo.registrations.\"" + event.getName() + "\" = 3900\n";
    }

    private String node(Class<?> event) {
        return settings(event, port)
                + "uitto { node = a, members.a = \"127.0.0.1:%d\", data-directory = \"%s\" }"
                        .formatted(port, folder.resolve("data"));
    }

    private static void run(String settings, Consumer<ActorSystem<?>> check) {
        ActorSystem<Void> system = PaymentNode.start(settings);
        try {
            check.accept(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private void runFifth(Class<?> event, long net, String reply, Runnable check) throws Exception {
        try (ReleasedProcess process = new ReleasedProcess(
                folder, ReleasedJar.pathOfFifth(), PaymentNode.class, node(event), Long.toString(net))) {
            process.awaitOutput(PaymentNode.REPLY + reply);
            check.run();
            process.stop();
        }
    }
}
