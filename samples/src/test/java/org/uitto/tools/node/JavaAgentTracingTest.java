package org.uitto.tools.node;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.OneNode;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tracing.UittoTracing;

/** A node or a client that is started with the OpenTelemetry agent is traced without any configuration. */
@Tag("thorough")
@Timeout(180)
class JavaAgentTracingTest {
    @BeforeEach
    void registerGlobalOpenTelemetry() {
        GlobalOpenTelemetry.resetForTest();
        GlobalOpenTelemetry.set(OpenTelemetry.noop());
    }

    @AfterEach
    void resetGlobalOpenTelemetry() {
        GlobalOpenTelemetry.resetForTest();
    }

    private static void assertIsTraced(ActorSystem<?> system) {
        assertThrows(IllegalStateException.class, () -> UittoTracing.bind(system, OpenTelemetry.noop()));
    }

    @Test
    void aNodeIsTraced(@TempDir Path folder) throws Exception {
        Config settings = OneNode.settings(folder, LoopbackPorts.one());
        CompletableFuture<String> started = new CompletableFuture<>();
        ActorSystem<NodeGuardian.Input> node = ActorSystems.start(
                settings,
                NodeGuardian.create(List.of(SampleActor.COUNTER), new CompletableFuture<>(), started::complete));
        try {
            started.get(2, TimeUnit.MINUTES);
            assertIsTraced(node);
        } finally {
            ActorSystems.stop(node);
        }
    }

    @Test
    void aClientIsTraced() {
        ActorSystem<Void> client = ActorSystems.startClient(
                ConfigFactory.parseString("pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }")
                        .withFallback(ActorSystems.load(Path.of("../config/client.conf"))));
        try {
            assertIsTraced(client);
        } finally {
            ActorSystems.stop(client);
        }
    }
}
