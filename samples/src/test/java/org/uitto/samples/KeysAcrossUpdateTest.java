package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.ActorSystems;

/** A request with an idempotency key takes effect once, whichever release of Uitto sends it, repeats it, or leads. */
@Tag("thorough")
@Timeout(600)
@Tag("acceptance")
class KeysAcrossUpdateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOG = "shared-main";
    private static final List<String> METHODS = List.of("call", "run", "update");

    private final String released = ReleasedJar.path(8);
    private final Map<String, Integer> ports = Map.of("a", PortAllocator.next(), "b", PortAllocator.next());
    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    /** The keys that have taken effect. The result of each is its position, from 1. */
    private final List<String> keys = new ArrayList<>();

    private int requestCount;

    @TempDir
    private Path folder = Path.of("");

    private interface Caller {
        void increment(String key, int expected) throws Exception;
    }

    @AfterEach
    void stop() {
        systems.forEach(ActorSystems::stop);
    }

    private String settings(String own) {
        return """
                include required(classpath("uitto.conf"))
                uitto { members { a = "127.0.0.1:%s", b = "127.0.0.1:%s" }, entities.shared-log = main, proxy.give-up-after = 60 s }
                pekko.remote.artery.canonical.hostname = "127.0.0.1"
                """.formatted(ports.get("a"), ports.get("b")) + own;
    }

    private String node(String id) {
        return settings("uitto { node = %s, data-directory = %s }"
                .formatted(id, ConfigUtil.quoteString(folder.resolve(id).toString())));
    }

    private ActorSystem<Void> start(String id) {
        systems.add(KeyedNode.start(node(id)));
        return systems.getLast();
    }

    private ReleasedProcess startReleased(String settings) throws IOException {
        return new ReleasedProcess(folder, released, KeyedNode.class, settings);
    }

    private static Caller caller(ActorSystem<?> system, String owner) {
        return (key, expected) -> assertEquals(expected, KeyedNode.increment(system, owner, key), key);
    }

    private Caller caller(ReleasedProcess process) {
        return (key, expected) -> {
            String request = "#" + ++requestCount + " " + key;
            process.send(request);
            process.awaitOutput(request + " = " + expected + ".");
        };
    }

    /** Lets each caller use new keys, and then repeat all keys so far. */
    private void useAndRepeat(Caller... callers) throws Exception {
        for (Caller caller : callers) {
            for (String method : METHODS) {
                keys.add(method + keys.size());
                caller.increment(keys.getLast(), keys.size());
            }
        }
        for (Caller caller : callers) {
            for (int i = 0; i < keys.size(); i++) {
                caller.increment(keys.get(i), i + 1);
            }
        }
    }

    private static void lead(ActorSystem<?> system, String node) {
        waitAtMost(TIMEOUT)
                .until(() -> Raft.get(system)
                        .operations()
                        .transferLeadership(LOG, Optional.of(new NodeId(node)), TIMEOUT)
                        .toCompletableFuture()
                        .join()
                        .leader()
                        .equals(Optional.of(new NodeId(node))));
    }

    @Test
    void aRetryTakesEffectOnceBeforeAndAfterTheUpgrade() throws Exception {
        ActorSystem<Void> b = start("b");
        try (ReleasedProcess a = startReleased(node("a"))) {
            useAndRepeat(caller(a));
            for (String leader : List.of("a", "b", "a")) {
                lead(b, leader);
                useAndRepeat(caller(a), caller(b, "anna"));
            }
            a.stop();
        }
        start("a");
        MembershipChange upgrade = MembershipChange.NONE.agreeingOn(ProtocolVersion.NINTH);
        waitAtMost(TIMEOUT)
                .until(() -> Raft.get(b)
                                .operations()
                                .changeMembers(LOG, upgrade, TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .result()
                        == MembershipOutcome.Result.DONE);

        try (ReleasedProcess client = startReleased(settings("pekko.remote.artery.canonical.port = 0"))) {
            useAndRepeat(caller(client), caller(b, "anna"));
        }

        caller(b, "bert").increment("call0", 1);
        caller(b, "anna").increment("call", keys.size() + 1);
        caller(b, "bert").increment("call", keys.size() + 2);
    }
}
