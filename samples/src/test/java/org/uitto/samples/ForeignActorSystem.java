package org.uitto.samples;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.remote.RemoteScope;

/** A Pekko actor system that can reach the ports of a local cluster but is not one of its clients. */
final class ForeignActorSystem implements AutoCloseable {
    private static final Config SETTINGS = ConfigFactory.parseString("""
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            pekko.remote.use-unsafe-remote-features-outside-cluster = on
            pekko.loglevel = ERROR
            """);

    private final ActorSystem system;

    /** @param overrides settings that take precedence over the defaults */
    ForeignActorSystem(String overrides) {
        system = ActorSystem.create(
                "stranger",
                ConfigFactory.parseString(overrides)
                        .withFallback(SETTINGS)
                        .withFallback(ConfigFactory.defaultReference())
                        .resolve());
    }

    private static String at(String contact) {
        return "pekko://uitto@" + contact;
    }

    /** Sends {@code message} to the actors at {@code path} on the node at {@code contact}. */
    void tell(String contact, String path, Object message) {
        system.actorSelection(at(contact) + path).tell(message, system.deadLetters());
    }

    /** Whether the node at {@code contact} replies to an {@code Identify} within {@code timeout}. */
    boolean getsReply(String contact, Duration timeout) {
        return system.actorSelection(at(contact) + "/user")
                .resolveOne(timeout)
                .handle((found, _) -> found != null)
                .toCompletableFuture()
                .join();
    }

    /** Attempts a remote deployment of {@code actor} on the node at {@code contact}. */
    void deploy(String contact, Props actor) {
        Address there = AddressFromURIString.parse(at(contact));
        system.actorOf(actor.withDeploy(new Deploy(new RemoteScope(there))));
    }

    /** Waits for termination, so that no more messages are sent. */
    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
