package org.uitto;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors that a client reports for unusable settings. */
class StartupCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    uitto.raft.dispatcher = nobody                    | there is no dispatcher "nobody"
                    uitto.snapshot-store.io-dispatcher = ""           | there is no dispatcher ""
                    uitto.journal.replay-dispatcher = nobody          | there is no dispatcher "nobody"
                    uitto.remoting.max-connections = 0                | 0 must be 1 or more
                    uitto.remoting.first-message-within = 0 s         | must be a positive duration
                    uitto.remoting.dead-connection-timeout = 0 s      | must be a positive duration
                    uitto.metrics.interval = 0 s                      | must be a positive duration
                    """)
    void rejectsUnusableSettings(String setting, String reason) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "mistaken",
                ConfigFactory.parseString(setting)
                        .withFallback(ConfigFactory.parseString("""
                                uitto.contact-points = ["127.0.0.1:1"]
                                pekko.remote.artery.canonical.port = 0
                                """))
                        .withFallback(ConfigFactory.parseResources("loopback.conf"))
                        .withFallback(ConfigFactory.load())
                        .resolve());
        try {
            String message = String.valueOf(
                    assertThrows(InvalidSettings.class, () -> Raft.get(system)).getMessage());

            assertTrue(message.startsWith(setting.replaceAll(" .*", "")), message);
            assertTrue(message.contains("1): ") && message.contains(reason), message);
        } finally {
            system.terminate();
        }
    }
}
