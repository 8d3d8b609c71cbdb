package org.uitto.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;

/** Invalid settings are rejected with the file and line, the setting, the problem and the fix. */
class UittoSettingsTest {
    private static final String NODE = """
            uitto.node = a
            uitto.members { a = "127.0.0.1:7351", b = "127.0.0.1:7352", c = "127.0.0.1:7353" }
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 7351 }
            """;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void acceptsANodeWithTheDefaults() throws IOException {
        UittoSettings settings = UittoSettings.of(config(""), "system");

        assertEquals(Optional.of(new NodeId("a")), settings.node());
        assertEquals(3, settings.members().contacts().size());
        assertEquals("system", settings.members().systemName());
        assertEquals(Duration.ofMillis(100), settings.raft().heartbeatInterval());
    }

    @Test
    void acceptsOnlyKnownInitialVersions() throws IOException {
        String path = "uitto.raft.initial-protocol-version";
        assertEquals(8, UittoSettings.of(config(path + " = 8"), "system").initialVersion());
        for (String wrong : List.of("0", "7", "10", "0.3", "latest")) {
            assertRefused(
                    path + " = " + wrong,
                    path + " ($FILE: 5): \"" + wrong
                            + "\" is not a protocol version that this Uitto version supports. Set it to auto, or to a whole number from 8 to 9; see docs/operate/upgrade.md.");
        }
    }

    @Test
    void parsesEventRetention() throws IOException {
        assertEquals(
                new EventSettings(EventSettings.Scope.AUTO, Optional.empty()),
                UittoSettings.of(config(""), "system").events());
        assertEquals(
                new EventSettings(EventSettings.Scope.NONE, Optional.empty()),
                UittoSettings.of(config("uitto.events.keep = log"), "system").events());
        assertEquals(
                new EventSettings(EventSettings.Scope.ALL, Optional.empty()),
                UittoSettings.of(config("uitto.events.keep = all"), "system").events());
        assertEquals(
                new EventSettings(EventSettings.Scope.ALL, Optional.of(Duration.ofDays(7))),
                UittoSettings.of(config("uitto.events.keep = 7d"), "system").events());
        for (String wrong : List.of("7", "ever", "0 d", "-7 d")) {
            assertRefused(
                    "uitto.events.keep = " + wrong,
                    "uitto.events.keep ($FILE: 5): \"" + wrong
                            + "\" is not auto, log, all, or a duration of at least one minute."
                            + " Write a number and a unit, such as 7d.");
        }
    }

    @Test
    void refusesANodeThatIsNotAMember() throws IOException {
        assertRefused(
                "uitto.node = d",
                "uitto.node ($FILE: 5): \"d\" is not one of the members in uitto.members, which are [a, b, c]. Use one of them. To join existing groups instead, set uitto.address to a host:port that no member has.");
    }

    @Test
    void refusesTwoMembersAtOneAddress() throws IOException {
        assertRefused(
                "uitto.members.c = \"127.0.0.1:7352\"",
                "uitto.members.c ($FILE: 5): members b and c are both at 127.0.0.1:7352. Give each member its own address.");
        assertRefused(
                "uitto.members.c = \"localhost:7352\"",
                "uitto.members.c ($FILE: 5): members b and c are both at localhost:7352. Give each member its own address.");
    }

    @Test
    void refusesAMemberWithoutAnAddress() throws IOException {
        assertRefused(
                "uitto.members.c = \"here\"",
                "uitto.members.c ($FILE: 5): \"here\" is not a valid address. Write host:port, such as \"127.0.0.1:7351\".");
        assertRefused(
                "uitto.members.c = \"127.0.0.1:70000\"",
                "uitto.members.c ($FILE: 5): \"127.0.0.1:70000\" is not a valid address. Write host:port, such as"
                        + " \"127.0.0.1:7351\".");
    }

    @Test
    void refusesCommonAddressMistakesWithAHint() throws IOException {
        assertRefused(
                "uitto.members.c = \"2001:db8::4:7351\"",
                "uitto.members.c ($FILE: 5): \"2001:db8::4:7351\" is not a valid address. Write the IPv6 address in brackets:"
                        + " \"[2001:db8::4]:7351\".");
        assertRefused(
                "uitto.members.c = \"db_1:7351\"",
                "uitto.members.c ($FILE: 5): \"db_1:7351\" is not a valid address. A host name must not contain an underscore; Pekko cannot connect to such a host. Use another name or an alias for the machine, or its IP address.");
        assertRefused(
                "uitto.members { db1.example.com = \"10.0.0.1:7351\" }",
                "uitto.members.db1 ($FILE: 5): an id that contains dots must be quoted, or each dot starts a nested block. Write"
                        + " \"db1.example.com\" = \"host:port\".");
        assertRefused(
                "uitto.members = [\"10.0.0.1:7351\"]",
                "uitto.members ($FILE: 5): each member needs an id. Write, for example, { a = \"10.0.0.1:7351\", b ="
                        + " \"10.0.0.2:7351\" }.");
    }

    @Test
    void parsesContactPointsFromOneString() throws IOException {
        assertEquals(
                List.of("10.0.0.1:7351", "10.0.0.2:7351"),
                UittoSettings.of(config("uitto.contact-points = \"10.0.0.1:7351, 10.0.0.2:7351,\""), "system")
                        .contactPoints()
                        .stream()
                        .map(Contact::toString)
                        .toList());
    }

    @Test
    void refusesAnInvalidMemberName() throws IOException {
        assertRefused(
                "uitto.members.\"c/d\" = \"127.0.0.1:7354\"",
                "uitto.members.\"c/d\" ($FILE: 5): Invalid node id \"c/d\": it must have 1 to 64 letters, digits, '.', '-' or '_' and start with a"
                        + " letter or digit.");
    }

    @Test
    void refusesADurationThatCannotBeParsed() throws IOException {
        assertRefused(
                "uitto.raft.heartbeat-interval = fast",
                "uitto.raft.heartbeat-interval ($FILE: 5): \"fast\" is not a duration. Write a number and a unit, such as"
                        + " \"100 ms\".");
        assertRefused(
                "uitto.proxy.give-up-after = 10 parsecs",
                "uitto.proxy.give-up-after ($FILE: 5): \"10 parsecs\" is not a duration. Write a number and a unit, such as"
                        + " \"100 ms\".");
        assertRefused(
                "uitto.raft.resend-interval = [1]",
                "uitto.raft.resend-interval ($FILE: 5): [1] is not a duration. Write a number and a unit, such as \"100"
                        + " ms\".");
        assertRefused(
                "uitto.raft.resend-interval = 0 s",
                "uitto.raft.resend-interval ($FILE: 5): must be a positive duration, such as \"100 ms\".");
    }

    @Test
    void refusesCountsAndSizesThatCannotBeParsed() throws IOException {
        assertRefused(
                "uitto.proxy.max-waiting-commands = many",
                "uitto.proxy.max-waiting-commands ($FILE: 5): \"many\" is not a count. Write a whole number, such as 1000.");
        assertRefused(
                "uitto.proxy.max-waiting-commands = 0",
                "uitto.proxy.max-waiting-commands ($FILE: 5): 0 must be 1 or more.");
        assertRefused(
                "uitto.raft.max-in-flight-bytes = 4 MB per second",
                "uitto.raft.max-in-flight-bytes ($FILE: 5): \"4 MB per second\" is not a size. Write a number and a unit,"
                        + " such as \"64 KiB\".");
    }

    @Test
    void refusesInvalidLeaseSettings() throws IOException {
        assertRefused(
                "uitto.raft.max-clock-drift = 1",
                "uitto.raft.max-clock-drift ($FILE: 5): 1.0 is not a valid clock drift rate. It must be at least 0 and less than 1, for example 0.05 (5 %).");
        assertRefused(
                "uitto.raft.max-clock-drift = little",
                "uitto.raft.max-clock-drift ($FILE: 5): \"little\" is not a valid clock drift rate. It must be at least 0 and less than 1, for example 0.05 (5 %).");
        assertRefused(
                "uitto.raft.lease-reads = perhaps",
                "uitto.raft.lease-reads ($FILE: 5): \"perhaps\" is neither on nor off.");
    }

    @Test
    void refusesAnElectionTimeoutNotWellAboveTheHeartbeat() throws IOException {
        assertRefused(
                "uitto.raft.election-timeout.min = 300 ms",
                "uitto.raft.election-timeout.min ($FILE: 5): 300 ms is less than four times uitto.raft.heartbeat-interval"
                        + " (100 ms): a single late heartbeat would trigger an election. Set it to 400 ms or more, or the"
                        + " interval to 75 ms or less.");
        assertRefused(
                "uitto.raft.heartbeat-interval = 1 s",
                "uitto.raft.election-timeout.min (not set, this is the default): 500 ms is less than four times"
                        + " uitto.raft.heartbeat-interval (1000 ms): a single late heartbeat would trigger an election. Set"
                        + " it to 4000 ms or more, or the interval to 125 ms or less.");
    }

    @Test
    void refusesANarrowElectionTimeoutRange() throws IOException {
        assertRefused(
                "uitto.raft.election-timeout { min = 800 ms, max = 900 ms }",
                "uitto.raft.election-timeout.max ($FILE: 5): 900 ms is too close to uitto.raft.election-timeout.min (800"
                        + " ms): nodes would start elections at the same time and split the vote. Set it to 1600 ms, or at least 1200 ms.");
    }

    @Test
    void refusesAProviderWithoutRemoting() throws IOException {
        assertRefused(
                "pekko.actor.provider = local",
                "pekko.actor.provider ($FILE: 5): members communicate over Pekko remoting. Set it to \"remote\", or to"
                        + " \"cluster\" if you use Pekko Cluster.");
    }

    @Test
    void refusesAnAddressOtherThanTheMembers() throws IOException {
        assertRefused(
                "pekko.remote.artery.canonical.port = 7352",
                "pekko.remote.artery.canonical.port ($FILE: 5): 7352 does not match this node's address in uitto.members,"
                        + " 127.0.0.1:7351. Set it to 7351.");
        assertRefused(
                "pekko.remote.artery.canonical.hostname = localhost",
                "pekko.remote.artery.canonical.hostname ($FILE: 5): \"localhost\" does not match this node's address in uitto.members, 127.0.0.1:7351. Set it to \"127.0.0.1\".");
    }

    @Test
    void refusesSizesThatDoNotFitIntoAFrame() throws IOException {
        assertRefused(
                "uitto.raft.max-append-bytes = 1 MiB",
                "uitto.raft.max-append-bytes ($FILE: 5): 1048576 bytes do not fit into a frame of Pekko remoting with its"
                        + " headers. Set it to 245760 bytes or less, or pekko.remote.artery.advanced.maximum-frame-size to"
                        + " 1064960 bytes or more, on every node.");
        for (String path : new String[] {
            "uitto.replica.max-event-bytes",
            "uitto.replica.max-answer-bytes",
            "uitto.proxy.max-batch-bytes",
            "uitto.proxy.max-command-bytes"
        }) {
            String message = refusalOf(path + " = 1 MiB");
            assertTrue(
                    message.startsWith(path + " (" + file() + ": 5): 1048576 bytes do not fit into a frame"), message);
        }
    }

    @Test
    void capsSizesAtTheMessageLimit() throws IOException {
        Config config = config("uitto.kryo.limits.max-message-bytes = 100 KiB");
        UittoSettings settings = UittoSettings.of(config, "system");

        assertEquals(84 * 1024, settings.raft().maxAppendBytes());
        assertEquals(64 * 1024, settings.raft().snapshotChunkBytes());
        assertEquals(84 * 1024, settings.replica().maxEventBytes());
        assertEquals(
                "this limits the payload of a message to 86016 bytes, which also caps these settings:"
                        + " uitto.raft.max-append-bytes, uitto.replica.max-event-bytes, uitto.replica.max-answer-bytes,"
                        + " uitto.proxy.max-batch-bytes, uitto.proxy.max-command-bytes.",
                MessageSizes.review(config).orElseThrow().text());
        assertEquals(Optional.empty(), MessageSizes.review(config("")));
    }

    @Test
    void warnsIfTheMessageLimitRestrictsChunking() throws IOException {
        assertEquals(Optional.empty(), MessageSizes.reviewChunking(config("")));
        assertEquals(
                "this limits chunked messages to 8372224 bytes, although uitto.pieces.max-bytes is 9437184. A node cannot follow a group whose other members send larger messages: set it to the same value on all nodes, 9453568 bytes or more.",
                MessageSizes.reviewChunking(config("uitto.kryo.limits.max-message-bytes = 8 MiB"))
                        .orElseThrow()
                        .text());
    }

    @Test
    void refusesATinyMessageLimit() throws IOException {
        assertRefused(
                "uitto.kryo.limits.max-message-bytes = 20 KiB",
                "uitto.kryo.limits.max-message-bytes ($FILE: 5): 20480 bytes is too small for the messages between nodes."
                        + " Set it to 32768 bytes or more, on every node.");
    }

    @Test
    void refusesAnElectionTimeoutBelowHeartbeatLatency() throws IOException {
        assertRefused(
                "uitto.raft { heartbeat-interval = 0.2 ms, election-timeout { min = 1 ms, max = 2 ms } }",
                "uitto.raft.election-timeout.min ($FILE: 5): 1 ms is shorter than a heartbeat can take to arrive, which would cause constant elections. Set it to 500 ms, or at least 10 ms.");
    }

    @Test
    void disablesCrashDetectionOnUdp() throws IOException {
        assertTrue(UittoSettings.of(config(""), "system").detectsCrashes());
        assertFalse(UittoSettings.of(config("pekko.remote.artery.transport = aeron-udp"), "system")
                .detectsCrashes());
    }

    @Test
    void refusesAMalformedContactPoint() throws IOException {
        assertRefused(
                "uitto.contact-points = [\"somewhere\"]",
                "uitto.contact-points ($FILE: 5): \"somewhere\" is not a valid address. Write host:port, such as"
                        + " \"127.0.0.1:7351\".");
    }

    @Test
    void refusesAMemberWhoseActorSystemHasAnotherName() throws IOException {
        assertRefused(
                "uitto.system-name = other",
                "uitto.system-name ($FILE: 5): this node is a member, but its actor system is named \"system\", not \"other\", so it would be unreachable. Give the actor systems of all members the same name, and set that name here.");
    }

    @Test
    void refusesAnAddressWithBlanks() throws IOException {
        assertRefused(
                "uitto.contact-points = [\"somewhere: 7351 \"]",
                "uitto.contact-points ($FILE: 5): \"somewhere: 7351 \" is not a valid address. Remove the whitespace:"
                        + " \"somewhere:7351\".");
    }

    @Test
    void refusesToRunAReplicaOnANonMember() {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "outsider", ConfigFactory.load());
        try {
            InvalidSettings refusal = assertThrows(
                    InvalidSettings.class, () -> Raft.get(system).start(ReplicatedActor.of("counter", Counter::new)));

            assertEquals(
                    "uitto.node (not set, this is the default): this system is not a member, so it cannot run a replica of counter. Set it to one of uitto.members, or use Raft.ref instead of Raft.start.",
                    refusal.getMessage());
        } finally {
            system.terminate();
        }
    }

    @Test
    void refusesToReachAnActorWithoutContactPoints() {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "outsider", ConfigFactory.load());
        try {
            InvalidSettings refusal =
                    assertThrows(InvalidSettings.class, () -> Raft.get(system).ref(Counter.Command.class, "counter"));

            assertEquals(
                    "uitto.contact-points (not set, this is the default): no address is configured to find the leader of counter. List at least one member here as host:port, or all of them in uitto.members.",
                    refusal.getMessage());
        } finally {
            system.terminate();
        }
    }

    private void assertRefused(String line, String message) throws IOException {
        String refusal = refusalOf(line);

        assertEquals(message.replace("$FILE", file().toString()), refusal);
    }

    private String refusalOf(String line) throws IOException {
        Config config = config(line);
        SettingException refusal = assertThrows(SettingException.class, () -> UittoSettings.of(config, "system"), line);
        return String.valueOf(refusal.getMessage());
    }

    /** Returns the configuration of a node whose file has {@code line} as its fifth line. */
    private Config config(String line) throws IOException {
        Files.writeString(file(), NODE + line + "\n");
        return ConfigFactory.load(ConfigFactory.parseFile(file().toFile()));
    }

    private Path file() {
        return folder.resolve("node.conf");
    }

    @Test
    @DisplayName(
            "F5 a lease is shorter than the shortest election timeout by what clocks may drift, and off by default")
    void aLeaseAllowsForTheDriftOfClocks() throws IOException {
        assertEquals(
                Duration.ZERO, UittoSettings.of(config(""), "system").raft().lease());

        String on = "uitto.raft { lease-reads = on, max-clock-drift = 0.1, election-timeout { min = 2 s, max = 4 s } }";
        assertEquals(
                Duration.ofMillis(1800),
                UittoSettings.of(config(on), "system").raft().lease());
    }

    @Test
    void refusesOnlyAnAmbiguousRetention() throws IOException {
        String path = "uitto.events.keep";
        for (String text : List.of("1m", "6 m", "1.5m", "604800", "31536000")) {
            Config config = config(path + " = " + text);
            String message =
                    String.valueOf(assertThrows(RuntimeException.class, () -> UittoSettings.of(config, "system"))
                            .getMessage());
            assertTrue(message.contains("is ambiguous"), message);
        }
        for (String text : List.of("1 minute", "90 s", "1440m", "604800 s", "604800000")) {
            Config config = config(path + " = " + text);
            assertEquals(
                    new EventSettings(EventSettings.Scope.ALL, Optional.of(config.getDuration(path))),
                    UittoSettings.of(config, "system").events());
        }
    }
}
