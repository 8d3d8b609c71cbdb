package org.uitto.reach.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.internal.testing.ClientCertificates;
import org.uitto.reach.internal.PeerLiveness.Channel;
import org.uitto.reach.internal.RemotingSockets.Outbound;

/** Tests that each of Artery's outbound sockets is attributed to its stream. */
@Tag("thorough")
class RemotingSocketsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    @ParameterizedTest
    @CsvSource({"tcp, 1", "tcp, 2", "tls-tcp, 1"})
    void findsTheStreamOfEachSocket(String protocol, int lanes, @TempDir Path folder) throws Exception {
        if (protocol.equals("tls-tcp")) {
            ClientCertificates.make(folder);
        }
        Address peer = start(protocol, lanes, folder).getDefaultAddress();
        RemoteActorRefProvider client = start(protocol, lanes, folder);
        ArteryTransport transport = (ArteryTransport) client.transport();
        RemotingSockets sockets = new RemotingSockets(transport, TIMEOUT);

        client.resolveActorRef(peer + "/user").tell(new Identify(1), ActorRef.noSender());
        Map<Channel, ActorRef> before = await(sockets, peer, Set.of(Channel.values()));
        new ArteryLink(transport.association(peer), _ -> client.deadLetters()).restart(Channel.LARGE);
        before.remove(Channel.LARGE);

        assertEquals(before, await(sockets, peer, Set.of(Channel.CONTROL, Channel.ORDINARY)));
    }

    private static Map<Channel, ActorRef> await(RemotingSockets sockets, Address peer, Set<Channel> streams) {
        return waitAtMost(TIMEOUT)
                .until(
                        () -> sockets.scan(Set.of(peer)).getOrDefault(peer, List.of()).stream()
                                .filter(socket -> socket.stream().isPresent())
                                .collect(Collectors.toMap(
                                        socket -> socket.stream().orElseThrow(), Outbound::actor)),
                        found -> found.keySet().equals(streams));
    }

    private RemoteActorRefProvider start(String protocol, int lanes, Path folder) {
        ActorSystem system = ActorSystem.create(
                "scanned", ConfigFactory.load(ConfigFactory.parseString("""
                pekko.actor.provider = remote
                pekko.remote.artery {
                  transport = %s
                  canonical { hostname = "127.0.0.1", port = 0 }
                  bind.bind-timeout = 60 s
                  large-message-destinations = ["/user/large"]
                  advanced.outbound-lanes = %d
                  ssl.config-ssl-engine {
                    key-store = "%3$s/client.p12", trust-store = "%3$s/trust.p12"
                    key-store-password = secret, key-password = secret, trust-store-password = secret
                    protocol = TLSv1.3, enabled-algorithms = [TLS_AES_128_GCM_SHA256]
                  }
                }
                """.formatted(protocol, lanes, folder))));
        systems.add(system);
        return (RemoteActorRefProvider) ((ExtendedActorSystem) system).provider();
    }
}
