package org.uitto.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sbr.SplitBrainResolverProvider;
import org.apache.pekko.cluster.sbr.SplitBrainResolverSettings;
import org.apache.pekko.coordination.lease.TimeoutSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The settings in {@code docs/services/leases.md} work as written. */
@Tag("thorough")
class LeasesPageTest {
    private static final Pattern EXAMPLE = Pattern.compile("```hocon\n(.*?)```", Pattern.DOTALL);

    @Test
    void theDocumentedSettingsTakeEffect() throws Exception {
        Config settings = ConfigFactory.parseString(examples() + """
                        pekko { actor.provider = cluster, cluster.jmx.enabled = off }
                        uitto.log.journal = "pekko.persistence.journal.inmem"
                        plain-lease.lease-class = "org.uitto.lease.ReplicatedLease"
                        patient-lease { lease-class = "org.uitto.lease.ReplicatedLease", heartbeat-timeout = 90 s }
                        """);

        try (LoopbackMembers members = new LoopbackMembers(settings, "a")) {
            ActorSystem<Void> system = members.system("a");

            assertInstanceOf(
                    SplitBrainResolverProvider.class, Cluster.get(system).downingProvider());
            assertEquals(
                    "lease-majority",
                    new SplitBrainResolverSettings(system.settings().config()).DowningStrategy());
            assertAcquired(system, "uitto.lease", 20, 2);
            assertAcquired(system, "quick-lease", 10, 2);
            assertAcquired(system, "plain-lease", 20, 2);
            assertAcquired(system, "patient-lease", 90, 2);
        }
    }

    private static String examples() throws IOException {
        return EXAMPLE.matcher(Files.readString(Path.of("../../docs/services/leases.md")))
                .results()
                .map((MatchResult found) -> found.group(1))
                .collect(Collectors.joining());
    }

    private static void assertAcquired(ActorSystem<?> system, String block, int timeoutSeconds, int intervalSeconds)
            throws Exception {
        Lease lease = LeaseProvider.get(system).getLease("of " + block, block, "me");
        TimeoutSettings times = lease.getSettings().timeoutSettings();

        PekkoLeaseTest.acquireEventually(lease, _ -> {});
        assertTrue(lease.checkLease(), block);
        assertEquals(Duration.ofSeconds(timeoutSeconds), times.getHeartbeatTimeout(), block);
        assertEquals(Duration.ofSeconds(intervalSeconds), times.getHeartbeatInterval(), block);
    }
}
