package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.DurableMessages;
import org.uitto.InvalidSettings;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.Backups.Wanted;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.backup.KeeperMessage.GetExtent;
import org.uitto.backup.internal.source.BackupSource;
import org.uitto.balance.NodesStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.internal.registry.Registry;
import org.uitto.internal.registry.RegistryMessage;
import org.uitto.internal.retirement.RetirementMessage;
import org.uitto.internal.retirement.RetirementMessage.Report;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.node.Members;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.samples.ErasurePageTest.Customer;
import org.uitto.tls.NodeKeys;
import org.uitto.tls.OperatorKeys;
import org.uitto.tls.OperatorKeys.Proof;
import org.uitto.tls.TlsReview;
import org.uitto.tls.internal.operator.OperatorGateway;
import org.uitto.tls.internal.operator.OperatorMessage.Authorized;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** With the shipped TLS configuration, nodes reserve backups, membership changes and recovery for operators. */
@Tag("thorough")
@Timeout(600)
class OperatorCertificateTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final GroupId COUNTER = new GroupId("counter");
    private static final String NEEDS = "need an operator's certificate";

    @TempDir
    private static Path keys = Path.of("");

    @TempDir
    private Path folder = Path.of("");

    private final List<ActorSystem<?>> systems = new ArrayList<>();
    private final String first = "127.0.0.1:" + LoopbackPorts.one();

    @BeforeAll
    static void makeCertificates() throws IOException, InterruptedException {
        assertEquals(
                0,
                Certificates.make(Certificates.PASSWORD, keys, "node", "client", "operator")
                        .exitCode());
    }

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(ActorSystems::stop);
    }

    private static Config tls(Path stores, String name) {
        return ConfigFactory.parseString("""
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = "%1$s/%2$s.p12", trust-store = "%1$s/trust.p12"
                  key-store-password = %3$s, key-password = %3$s, trust-store-password = %3$s
                }
                """.formatted(stores, name, Certificates.PASSWORD))
                .withFallback(ConfigFactory.parseFile(
                        Certificates.CONFIG.resolve("tls.conf").toFile()))
                .withFallback(ActorSystems.load(Certificates.CONFIG.resolve("client.conf")))
                .resolve();
    }

    private ActorSystem<Void> start(String name, String settings) {
        ActorSystem<Void> system = ActorSystems.start(
                ConfigFactory.parseString(settings).withFallback(tls(keys, name)), Behaviors.empty());
        systems.add(system);
        return system;
    }

    private ActorSystem<Void> node(String id, String contact, String settings) {
        return node("node", id, contact, settings);
    }

    private ActorSystem<Void> node(String certificate, String id, String contact, String settings) {
        ActorSystem<Void> node =
                start(certificate, """
                uitto { node = %1$s, contact-points = [], proxy.give-up-after = 60 s }
                uitto.journal { directory = "%2$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%2$s/snapshots"
                pekko.remote.artery.canonical.port = %3$s
                """.formatted(id, folder.resolve(id), contact.replaceFirst(".*:", "")) + settings);
        SampleActor.COUNTER.start(node);
        return node;
    }

    private ActorSystem<Void> firstNode(String settings) {
        return node("a", first, "uitto.members.a = \"" + first + "\"\n" + settings);
    }

    private ActorSystem<Void> client(String name) {
        return start(name, "uitto { contact-points = [\"" + first + "\"], proxy.give-up-after = 2 m }");
    }

    private static Operations operations(ActorSystem<?> system) {
        return Raft.get(system).operations();
    }

    private static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private Path backup(ActorSystem<?> system) {
        Wanted wanted = new Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT);
        return joined(operations(system).backups().make(wanted)).file();
    }

    private static MembershipOutcome change(ActorSystem<?> system, MembershipChange change) {
        return joined(operations(system).changeMembers(COUNTER.value(), change, TIMEOUT));
    }

    private static RecoveryOutcome recover(ActorSystem<?> system) {
        RecoveryPlan plan = await().until(
                        () -> joined(operations(system)
                                .recovery()
                                .plan(COUNTER.value(), List.of(new NodeId("b")), Duration.ofSeconds(1))),
                        proposed -> proposed.obstacle().isEmpty());
        return joined(operations(system).recovery().carryOut(plan, TIMEOUT));
    }

    /** Sends a request without a login, as version 0.2 does. */
    private <T> CompletableFuture<T> askDirectly(
            ActorSystem<?> from, String actor, Class<T> reply, Function<ActorRef<T>, Object> request) {
        return Patterns.askWithReplyTo(
                        Adapter.toClassic(from).actorSelection("pekko://uitto@" + first + "/system/" + actor),
                        replyTo -> request.apply(Adapter.toTyped(replyTo)),
                        TIMEOUT)
                .thenApply(reply::cast)
                .toCompletableFuture();
    }

    @Test
    void onlyAnOperatorBacksUpChangesMembersAndRecovers() {
        String second = "127.0.0.1:" + LoopbackPorts.one();
        ActorSystem<Void> a = firstNode("");
        ActorSystem<Void> b = node("b", second, "uitto.contact-points = [\"" + first + "\"]");
        ActorSystem<Void> client = client("client");
        ActorSystem<Void> operator = client("operator");
        MembershipChange adding = MembershipChange.NONE.adding(new NodeId("b"), Member.at(second));

        String denied =
                assertThrows(CompletionException.class, () -> backup(client)).toString();
        assertTrue(denied.contains("the certificate CN=client lacks OU=uitto-operator"), denied);
        assertTrue(change(client, adding).reason().contains(NEEDS));
        assertTrue(change(a, MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT))
                .reason()
                .contains("CN=node lacks"));

        CompletableFuture<Extent> plain =
                askDirectly(client, BackupSource.NAME, Extent.class, replyTo -> new GetExtent(COUNTER, replyTo));
        CompletableFuture<Extent> unknownToken = askDirectly(
                client,
                OperatorGateway.NAME,
                Extent.class,
                replyTo -> new Authorized("unknown", "/system/" + BackupSource.NAME, new GetExtent(COUNTER, replyTo)));
        assertTrue(askDirectly(
                        client,
                        Members.gateName(COUNTER),
                        MembershipOutcome.class,
                        replyTo -> new ChangeMembers(adding, replyTo))
                .join()
                .reason()
                .contains(NEEDS));
        assertTrue(askDirectly(client, RecoveryAgent.NAME, Outcome.class, replyTo -> new Identify(COUNTER, replyTo))
                .join()
                .trouble()
                .contains(NEEDS));

        assertTrue(Files.exists(backup(operator)));
        assertEquals(MembershipOutcome.Result.DONE, change(operator, adding).result());
        assertFalse(plain.isDone() && !plain.isCompletedExceptionally());
        assertFalse(unknownToken.isDone() && !unknownToken.isCompletedExceptionally());

        ActorSystems.stop(b);
        RecoveryOutcome refused = recover(client);
        assertTrue(refused.reason().contains(NEEDS), refused::toString);
        assertEquals(RecoveryOutcome.Result.DONE, recover(operator).result());
    }

    @Test
    void nodesMakeContinuousBackupsWithTheirOwnCertificates() {
        String second = "127.0.0.1:" + LoopbackPorts.one();
        String settings = """
                uitto.members { a = "%s", b = "%s" }
                uitto.backup { location = "%s", interval = 1 s }
                """.formatted(first, second, folder.resolve("backups"));
        ActorSystem<Void> a = firstNode(settings);
        ActorSystem<Void> b = node("b", second, settings);
        ActorSystem<Void> client = client("client");
        await().atMost(TIMEOUT)
                .until(() -> joined(operations(a).backups().status(TIMEOUT))
                        .filter(status -> status.lastPoint().isPresent())
                        .isPresent());

        CompletableFuture<Extent> ofClient =
                askDirectly(client, BackupSource.NAME, Extent.class, replyTo -> new GetExtent(COUNTER, replyTo));
        assertTrue(retirementRefusal(client, RetirementMessage.Step.LIST)
                .orElseThrow()
                .contains(NEEDS));
        assertTrue(retirementRefusal(b, RetirementMessage.Step.DELETE)
                .orElseThrow()
                .contains(NEEDS));
        assertEquals(Optional.empty(), retirementRefusal(b, RetirementMessage.Step.LIST));
        assertEquals(
                "a",
                joined(askDirectly(b, BackupSource.NAME, Extent.class, replyTo -> new GetExtent(COUNTER, replyTo)))
                        .node());
        assertFalse(ofClient.isDone() && !ofClient.isCompletedExceptionally());
        // While the counter elects a leader, the refusal names that instead.
        await().atMost(TIMEOUT).untilAsserted(() -> assertRefused(operations(b).retire("old", TIMEOUT)));
        assertTrue(change(b, MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT))
                .reason()
                .contains(NEEDS));
    }

    private Optional<String> retirementRefusal(ActorSystem<?> from, RetirementMessage.Step step) {
        return joined(askDirectly(
                        from,
                        RetirementMessage.ACTOR,
                        Report.class,
                        replyTo -> new RetirementMessage.Retire(new GroupId("old"), step, replyTo)))
                .error();
    }

    /** A node that is killed resets the connections that it has not accepted yet. */
    @Test
    void onlyAPeerThatKeepsClosingConnectionsIsSaidToUsePlainTcp() throws IOException {
        ActorSystem<Void> client = client("client");
        NodeKeys provider = new NodeKeys(Adapter.toClassic(client));
        List<String> peers = new ArrayList<>();
        for (int closedCount = 1; closedCount <= 2; closedCount++) {
            try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                peers.add("127.0.0.1:" + peer.getLocalPort());
                provider.createClientSSLEngine("127.0.0.1", peer.getLocalPort());
                for (int i = 0; i < closedCount; i++) {
                    try (Socket probe = peer.accept()) {
                        assertTrue(probe.getInputStream().read() >= 0);
                    }
                }
            }
        }
        var certificates = org.uitto.tls.Certificates.of(Adapter.toClassic(client));

        await().atMost(TIMEOUT).until(() -> certificates.refusal(peers.get(1)).isPresent());
        assertEquals(Optional.empty(), certificates.refusal(peers.get(0)));
    }

    @Test
    void onlyANodeWarnsOfACancelledHandshake() throws IOException {
        ActorSystem<Void> client = client("client");
        ActorSystem<Void> node = start("node", "uitto.node = z, pekko.remote.artery.canonical.port = 0");

        LoggingTestKit.warn("it cancelled the TLS handshake")
                .withOccurrences(0)
                .expect(client, () -> cancelHandshakeWith(client));
        LoggingTestKit.warn("it cancelled the TLS handshake").expect(node, () -> cancelHandshakeWith(node));
    }

    /** The peer closes its connection after its first message, so its alert is not encrypted yet. */
    private static SSLException cancelHandshakeWith(ActorSystem<Void> system) {
        SSLEngine server = new NodeKeys(Adapter.toClassic(system)).createServerSSLEngine("127.0.0.1", 0);
        return assertThrows(SSLException.class, () -> {
            SSLEngine peer = SSLContext.getDefault().createSSLEngine();
            peer.setUseClientMode(true);
            transfer(peer, server);
            server.getDelegatedTask().run();
            while (server.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
                server.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(1 << 16));
            }
            peer.closeOutbound();
            transfer(peer, server);
        });
    }

    private static void transfer(SSLEngine from, SSLEngine to) throws SSLException {
        ByteBuffer record = ByteBuffer.allocate(1 << 16);
        from.wrap(ByteBuffer.allocate(0), record);
        to.unwrap(record.flip(), ByteBuffer.allocate(1 << 16));
    }

    @Test
    void onlyAnOperatorInspectsEntities() {
        ClusterSharding sharding = ClusterSharding.get(firstNode(ErasurePageTest.REGISTRATIONS));
        sharding.init(Entity.of(Customer.KEY, _ -> new Customer()));
        joined(sharding.entityRefFor(Customer.KEY, "anna")
                .<ErasurePageTest.Address>ask(replyTo -> new ErasurePageTest.Move("Mill Road", replyTo), TIMEOUT));
        EntityInspection ofClient = EntityInspection.of(client("client"), Customer.KEY);

        String denied = assertThrows(CompletionException.class, () -> joined(ofClient.state("anna")))
                .toString();

        String notRepaired = assertThrows(
                        CompletionException.class,
                        () -> joined(ofClient.repairs().repair("anna", Optional.empty(), Optional.of("0"))))
                .toString();
        assertTrue(notRepaired.contains(NEEDS), notRepaired);
        assertTrue(denied.contains(NEEDS), denied);
        assertEquals(
                Optional.of("{\"street\":\"Mill Road\"}"),
                joined(EntityInspection.of(client("operator"), Customer.KEY).state("anna")));

        ActorSystem<Void> client = client("client");
        EntityExport refused = EntityInspection.exportOf(client, Customer.KEY);
        assertRefused(refused.login());
        assertRefused(refused.states().runWith(Sink.seq(), client));
        assertRefused(refused.events().runWith(Sink.seq(), client));
        ActorSystem<Void> operator = client("operator");
        EntityExport export = EntityInspection.exportOf(operator, Customer.KEY);
        assertTrue(joined(export.states().concat(export.events()).runWith(Sink.seq(), operator))
                .toString()
                .matches(".*Mill Road.*Mill Road.*"));
        assertRefused(EntityInspection.scanOf(client, List.of(Customer.KEY))
                .all(Format.ROWS)
                .runWith(Sink.seq(), client));
        assertTrue(joined(EntityInspection.scanOf(operator, List.of(Customer.KEY))
                        .all(Format.ROWS)
                        .runWith(Sink.seq(), operator))
                .toString()
                .contains("Mill Road"));
    }

    @Test
    void onlyAnOperatorDiscardsMessages() {
        firstNode("");
        ActorSystem<Void> client = client("client");
        DurableMessages ofClient = operations(client).messages();
        assertEquals(0, joined(ofClient.retryParked(COUNTER.value(), TIMEOUT)));

        assertRefused(ofClient.discardParked(COUNTER.value(), TIMEOUT));
        assertRefused(ofClient.discard(COUNTER.value(), "in-1", TIMEOUT));
        assertRefused(
                askCounter(client, replyTo -> new MessageCommand.RetryOrDiscard(Optional.empty(), true, replyTo)));
        assertRefused(askCounter(client, replyTo -> new MessageCommand.Discard(Optional.empty(), "unknown", replyTo)));

        assertEquals(0, joined(operations(client("operator")).messages().discardParked(COUNTER.value(), TIMEOUT)));
    }

    @Test
    void onlyAnOperatorRetires() {
        firstNode("");
        ActorSystem<Void> client = client("client");
        assertRefused(askCounter(client, replyTo -> new MessageCommand.ForgetPeer("old", true, "", replyTo)));

        assertRefused(operations(client).retire("old", TIMEOUT));
        assertTrue(retirementRefusal(client, RetirementMessage.Step.DELETE)
                .orElseThrow()
                .contains(NEEDS));

        assertTrue(joined(operations(client("operator")).retire("old", TIMEOUT)).isEmpty());
    }

    @Test
    void onlyAnOperatorRetiresNodes() {
        String second = "127.0.0.1:" + LoopbackPorts.one();
        String fast = "uitto.auto-balance.repair-after = 5 s\n";
        firstNode(fast);
        node("b", second, fast + "uitto.contact-points = [\"" + first + "\"]");
        Set<NodeId> b = Set.of(new NodeId("b"));
        Operations operator = operations(client("operator"));
        joined(operator.changeMembers(
                COUNTER.value(), MembershipChange.NONE.addingLearner(new NodeId("b"), Member.at(second)), TIMEOUT));
        await().until(() -> joined(operator.nodes().status(TIMEOUT))
                .filter(status -> status.nodes().size() == 2)
                .isPresent());

        assertRefused(operations(client("client")).retireNodes(b, TIMEOUT, TIMEOUT, _ -> {}));

        List<String> lines = new ArrayList<>();
        joined(operator.retireNodes(b, TIMEOUT, TIMEOUT, lines::add));
        assertTrue(lines.contains("counter: remove b."), lines::toString);
    }

    private static CompletionStage<Integer> askCounter(
            ActorSystem<?> from, Function<ActorRef<Integer>, Object> request) {
        return AskPattern.ask(
                Raft.get(from).ref(Object.class, COUNTER.value()), request::apply, TIMEOUT, from.scheduler());
    }

    private static void assertRefused(CompletionStage<?> reply) {
        String denied =
                assertThrows(CompletionException.class, () -> joined(reply)).toString();
        assertTrue(denied.contains(NEEDS), denied);
    }

    @Test
    void anExistingClusterKeepsWorkingAndWarns() {
        ActorSystem<Void> node = firstNode(OperatorKeys.REQUIRED + " = off");

        assertTrue(Files.exists(backup(client("client"))));
        assertTrue(TlsReview.ofOperators(node.settings().config())
                .orElseThrow()
                .text()
                .contains("config/make-certificates tls operator"));
    }

    @Test
    void theSettingIsRefusedWithoutTls() {
        Config settings = ConfigFactory.parseString(OperatorKeys.REQUIRED + " = on")
                .withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        ActorSystem<Void> node = ActorSystems.start(settings, Behaviors.empty());
        systems.add(node);

        assertTrue(assertThrows(InvalidSettings.class, () -> Raft.get(node))
                .toString()
                .contains("without TLS"));
    }

    @Test
    void aProofRequiresMatchingTextKeyAndTrustedCa() throws Exception {
        assertEquals(
                0,
                Certificates.make(Certificates.PASSWORD, folder, "operator.eve").exitCode());
        OperatorKeys node = new OperatorKeys(tls(keys, "node"));
        Proof genuine = new OperatorKeys(tls(keys, "operator")).sign("login");
        Proof otherKey = new Proof(genuine.chain(), node.sign("login").signature());
        Proof otherAuthority = new OperatorKeys(tls(folder, "operator.eve")).sign("login");

        assertEquals("CN=operator,OU=uitto-operator", node.verify("login", genuine));
        assertThrows(GeneralSecurityException.class, () -> node.verify("another login", genuine));
        for (Proof proof : List.of(otherKey, otherAuthority, new Proof(new byte[0], new byte[0]))) {
            assertThrows(GeneralSecurityException.class, () -> node.verify("login", proof));
        }
    }

    @Test
    void onlyNodesWithAnOperatorsCertificateJoinByThemselves() {
        String automatic = "uitto.auto-balance { enabled = on, repair-after = 10 s }\n";
        String joining = "uitto.contact-points = [\"" + first + "\"]\n";
        ActorSystem<Void> a = node("operator", "a", first, automatic + "uitto.members.a = \"" + first + "\"");
        RuntimeException refused = assertThrows(
                RuntimeException.class, () -> node("x", "127.0.0.1:" + LoopbackPorts.one(), automatic + joining));
        assertTrue(String.valueOf(refused.getMessage()).contains("make-certificates --operator"), refused::toString);
        for (String id : List.of("b", "c")) {
            node("operator", id, "127.0.0.1:" + LoopbackPorts.one(), automatic + joining);
        }

        await().atMost(TIMEOUT)
                .until(() -> joined(operations(a).statuses(TIMEOUT))
                                .groups()
                                .getFirst()
                                .group()
                                .configuration()
                                .voters()
                                .size()
                        == 3);

        ActorSystem<Void> client = client("client");
        assertTrue(assertThrows(
                        CompletionException.class,
                        () -> joined(operations(client).nodes().pause(TIMEOUT)))
                .toString()
                .contains(NEEDS));
        assertTrue(askDirectly(
                        client,
                        RegistryMessage.ACTOR,
                        RegistryMessage.Updated.class,
                        replyTo -> new RegistryMessage.Update(Registry.EMPTY, List.of(), replyTo))
                .join()
                .refusal()
                .isPresent());
        joined(operations(a).nodes().pause(TIMEOUT));
        assertEquals(
                NodesStatus.State.PAUSED,
                joined(operations(client).nodes().status(TIMEOUT)).orElseThrow().state());
    }
}
