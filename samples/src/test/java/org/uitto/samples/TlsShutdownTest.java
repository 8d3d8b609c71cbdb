package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.stream.KillSwitch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The termination of an actor system whose TLS peer keeps running. */
@Tag("thorough")
class TlsShutdownTest {
    @Test
    void terminatesAlthoughTheInboundControlStreamStopsFirst(@TempDir Path folder) throws Exception {
        assertEquals(0, Certificates.make(Certificates.PASSWORD, folder, "a").exitCode());
        ActorSystem peer = ActorSystem.create("peer", configOf(folder));
        ActorSystem system = ActorSystem.create("system", configOf(folder));
        try {
            system.actorSelection(providerOf(peer).getDefaultAddress() + "/user")
                    .resolveOne(Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .join();
            stopInboundStreams(system);

            assertTrue(terminate(system).join());
        } finally {
            CompletableFuture.allOf(terminate(system), terminate(peer)).join();
        }
    }

    /** Forces the order that a few of 100 shutdowns have by chance. */
    private static void stopInboundStreams(ActorSystem system) throws ReflectiveOperationException {
        Field killSwitch = ArteryTcpTransport.class.getDeclaredField("inboundKillSwitch");
        killSwitch.setAccessible(true);
        ((KillSwitch) killSwitch.get(providerOf(system).transport())).shutdown();
    }

    private static CompletableFuture<Boolean> terminate(ActorSystem system) {
        system.terminate();
        return system.getWhenTerminated()
                .toCompletableFuture()
                .thenApply(_ -> true)
                .completeOnTimeout(false, 20, TimeUnit.SECONDS);
    }

    private static RemoteActorRefProvider providerOf(ActorSystem system) {
        return (RemoteActorRefProvider) ((ExtendedActorSystem) system).provider();
    }

    private static Config configOf(Path keys) {
        Map<String, String> stores = Map.of(
                "key-store", keys.resolve("a.p12").toString(),
                "trust-store", keys.resolve("trust.p12").toString());
        return ConfigFactory.load(ConfigFactory.parseString("""
                pekko.actor.provider = remote
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                """)
                .withFallback(ConfigFactory.parseMap(Map.of("UITTO_TLS_PASSWORD", Certificates.PASSWORD)))
                .withFallback(ConfigFactory.parseMap(stores).atPath("pekko.remote.artery.ssl.config-ssl-engine"))
                .withFallback(ConfigFactory.parseFile(
                        Certificates.CONFIG.resolve("tls.conf").toFile())));
    }
}
