package org.uitto.samples;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.samples.PaymentNode.TIMEOUT;

import com.typesafe.config.ConfigUtil;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.samples.PaymentNode.FeeRemoved;
import org.uitto.samples.PaymentNode.Json;
import org.uitto.samples.PaymentNode.WithDefaultFee;
import org.uitto.samples.PaymentNode.WithFee;
import org.uitto.samples.PaymentNode.WithTags;
import org.uitto.samples.PaymentNode.WithoutFee;

/** Uitto 0.8 skips the fields that a release lacks, and knows no constant defaults. The versions of the event share an id. */
@Tag("thorough")
@Timeout(300)
class ClassesOfVersion08Test {
    /** Writes enough for a snapshot, even if the node postpones that. */
    private static final String BUSY = """
            uitto.snapshot { after-log-bytes = 2 KiB, retained-log-bytes = 1 KiB }
            payment { id = bert, count = 500 }
            """;

    private static final String JACKSON = """
            pekko.actor.serialization-bindings."%s" = jackson-json
            uitto.kryo.prefer-bindings = on
            """.formatted(Json.class.getName());

    private final int port = PortAllocator.next();
    private String cluster = "uitto.members.a = \"127.0.0.1:" + port + "\"\n";

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aSnapshotWithoutSkippedValuesOpensOnceTheirRemovalIsDeclared() throws Exception {
        runOld(WithFee.class, "");
        runOld(WithoutFee.class, BUSY);

        for (Class<?> event : List.of(WithoutFee.class, WithFee.class)) {
            run(
                    settings(event),
                    node -> waitAtMost(TIMEOUT)
                            .until(
                                    () -> reasons(node).toString(),
                                    text -> text.contains("lacks fee") && text.contains("@Removed")));
        }
        run(settings(FeeRemoved.class), node -> assertEquals("FeeRemoved[net=5]", PaymentNode.pay(node, 0)));
    }

    @Test
    void aSnapshotOfASharedLogStillHasTheSkippedValues() throws Exception {
        cluster += "uitto.entities.shared-log = main\n";
        runOld(WithFee.class, "");
        runOld(WithoutFee.class, BUSY);

        run(settings(WithoutFee.class), node -> {
            Throwable refusal = assertThrows(CompletionException.class, () -> PaymentNode.pay(node, 0));
            assertTrue(refusal.toString().contains("a value in the field fee"), refusal::toString);
        });
        run(settings(WithFee.class), node -> assertEquals("WithFee[net=5, fee=3]", PaymentNode.pay(node, 0)));
    }

    @Test
    void bothVersionsShareAClassWithAConstantDefault() throws Exception {
        int other = addSecondMember();
        try (ReleasedProcess old = startOld(settings(WithTags.class))) {
            run(settings("b", other, WithTags.class), node -> {
                old.awaitOutput(PaymentNode.REPLY + "WithTags[net=5, tags=[]]");
                elect(node, "b");
                assertEquals("WithTags[net=5, tags=[]]", PaymentNode.pay(node, 0));
                PaymentNode.pay(node, 6);
                elect(node, "a");
                assertEquals("WithTags[net=6, tags=[]]", PaymentNode.pay(node, 0));
                waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
            });
        }
    }

    @Test
    void aNodeWithAnotherFieldIsNotReadyBesideVersion08() throws Exception {
        int other = addSecondMember();
        try (ReleasedProcess old = startOld(settings(WithoutFee.class))) {
            run(settings("b", other, WithoutFee.class), node -> {
                old.awaitOutput(PaymentNode.REPLY);
                elect(node, "a");
                PaymentNode.pay(node, 6);
                waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
            });
            run(
                    settings("b", other, WithFee.class),
                    node -> waitAtMost(TIMEOUT)
                            .until(
                                    () -> reasons(node).toString(),
                                    text -> text.contains("node a runs Uitto 0.8")
                                            && text.contains("the field fee of " + WithFee.class.getName())));
        }
    }

    @Test
    void aClassThatHasChangedSinceTheLastEventKeepsNoNodeUnready() throws Exception {
        int other = addSecondMember();
        try (ReleasedProcess old = startOld(settings(WithoutFee.class))) {
            run(settings("b", other, WithoutFee.class), _ -> old.awaitOutput(PaymentNode.REPLY));
        }
        String changed = settings("b", other, WithFee.class);

        try (ReleasedProcess _ =
                new ReleasedProcess(folder, ReleasedJar.path(8), PaymentNode.class, settings(WithFee.class))) {
            run(changed, node -> PaymentNode.pay(node, 0));
            run(changed, node -> {
                assertEquals("WithFee[net=5, fee=0]", PaymentNode.pay(node, 0));
                waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
            });
        }
    }

    @Test
    void version08FollowsALeaderThatLogsJacksonSignatures() throws Exception {
        int other = addSecondMember();
        try (ReleasedProcess old = new ReleasedProcess(
                folder, classPathWithJackson(), PaymentNode.class, settings(Json.class) + JACKSON, "5")) {
            run(settings("b", other, Json.class) + JACKSON, node -> {
                old.awaitOutput(PaymentNode.REPLY);
                elect(node, "b");
                PaymentNode.pay(node, 6);
                elect(node, "a");
                assertEquals("Json[net=6, fee=3]", PaymentNode.pay(node, 0));
                assertEquals("Json[net=7, fee=3]", PaymentNode.pay(node, 7));
                waitAtMost(TIMEOUT).until(() -> reasons(node), List::isEmpty);
            });
        }
    }

    private static String classPathWithJackson() throws Exception {
        return Stream.concat(
                        Stream.of(ReleasedJar.path(8)),
                        Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator))
                                .filter(entry -> entry.matches(".*(jackson|paranamer|lz4)[^/]*\\.jar")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Test
    void anUndeclaredMigrationStaysAcceptedAfterTheUpgrade() throws Exception {
        cluster += "uitto.entities.shared-log = main\n";
        runOld(WithFee.class, "");
        String settings = settings(WithDefaultFee.class);

        run(settings, node -> {
            assertEquals("WithDefaultFee[net=5, fee=5]", PaymentNode.pay(node, 0));
            Operations operations = Raft.get(node).operations();
            MembershipChange upgrade = MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH);
            assertEquals(
                    MembershipOutcome.Result.DONE,
                    operations
                            .changeMembers("shared-main", upgrade, TIMEOUT)
                            .toCompletableFuture()
                            .join()
                            .result());
            waitAtMost(TIMEOUT)
                    .until(
                            () -> operations
                                    .takeSnapshot("shared-main", "127.0.0.1:" + port, TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                                    .result(),
                            SnapshotOutcome.Result.NOTHING_NEW::equals);
        });

        run(settings, node -> {
            assertEquals("WithDefaultFee[net=5, fee=5]", PaymentNode.pay(node, 0));
            assertEquals(
                    new WithDefaultFee(5, 5),
                    Events.of(node)
                            .currentEventsBySlices(PaymentNode.KEY, 0, 1023, EventOffset.NONE)
                            .map(envelope -> ((EntityEvent.Happened) envelope.event()).event())
                            .runWith(Sink.head(), node)
                            .toCompletableFuture()
                            .join());
        });
    }

    private int addSecondMember() {
        int other = PortAllocator.next();
        cluster += "uitto.members.b = \"127.0.0.1:" + other + "\"\nuitto.entities.shared-log = main\n";
        return other;
    }

    @Test
    void version08ReadsTheJacksonRepliesAndDataOfThisVersion() throws Exception {
        String own = settings(Json.class) + JACKSON;
        String classPath = classPathWithJackson();
        String client = PaymentNode.settings(0) + JACKSON + "uitto.contact-points = [\"127.0.0.1:" + port + "\"]";
        try (ReleasedProcess old = new ReleasedProcess(folder, classPath, PaymentNode.class, own, "5")) {
            old.awaitOutput(PaymentNode.REPLY);
            old.stop();
        }

        try (ReleasedProcess old = new ReleasedProcess(folder, classPath, PaymentNode.class, client, "6", "0")) {
            run(own, node -> {
                old.awaitOutput((PaymentNode.REPLY + "Json[net=6, fee=3]" + System.lineSeparator()).repeat(2));
                assertEquals(
                        SnapshotOutcome.Result.TAKEN,
                        Raft.get(node)
                                .operations()
                                .takeSnapshot(PaymentNode.KEY.group(), "127.0.0.1:" + port, TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .result());
                PaymentNode.pay(node, 7);
            });
        }

        try (ReleasedProcess old = new ReleasedProcess(folder, classPath, PaymentNode.class, own, "0")) {
            old.awaitOutput(PaymentNode.REPLY + "Json[net=7, fee=3]");
        }
    }

    private static void elect(ActorSystem<Void> node, String name) {
        Optional<NodeId> target = Optional.of(new NodeId(name));
        waitAtMost(TIMEOUT)
                .until(() -> Raft.get(node)
                        .operations()
                        .transferLeadership("shared-main", target, TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .leader()
                        .equals(target));
    }

    private void runOld(Class<?> event, String more) throws Exception {
        try (ReleasedProcess old = startOld(settings(event) + more)) {
            old.awaitOutput(PaymentNode.REPLY);
            old.stop();
        }
    }

    private ReleasedProcess startOld(String settings) throws IOException {
        return new ReleasedProcess(folder, ReleasedJar.path(8), PaymentNode.class, settings, "5");
    }

    private static void run(String settings, Consumer<ActorSystem<Void>> check) {
        ActorSystem<Void> node = PaymentNode.start(settings);
        try {
            check.accept(node);
        } finally {
            node.terminate();
            node.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static List<String> reasons(ActorSystem<Void> node) {
        return Raft.get(node)
                .operations()
                .readiness(TIMEOUT)
                .toCompletableFuture()
                .join()
                .reasons();
    }

    private String settings(Class<?> event) {
        return settings("a", port, event);
    }

    private String settings(String node, int ownPort, Class<?> event) {
        return PaymentNode.settings(ownPort)
                + cluster
                + """
                uitto { node = %s, data-directory = %s, kryo.registrations."%3$s" = 3000 }
                payment.event = "%3$s"
                """.formatted(
                        node, ConfigUtil.quoteString(folder.resolve(node).toString()), event.getName());
    }
}
