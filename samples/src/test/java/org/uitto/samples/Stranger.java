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

/** Another program with Pekko that reaches the ports of a cluster on this machine, and is none of its clients. */
final class Stranger implements AutoCloseable {
    private static final Config SETTINGS = ConfigFactory.parseString("""
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            pekko.remote.use-unsafe-remote-features-outside-cluster = on
            pekko.loglevel = ERROR
            """);

    private final ActorSystem system;

    /** @param own further settings, over its own */
    Stranger(String own) {
        system = ActorSystem.create(
                "stranger",
                ConfigFactory.parseString(own)
                        .withFallback(SETTINGS)
                        .withFallback(ConfigFactory.defaultReference())
                        .resolve());
    }

    private static String at(String contact) {
        return "pekko://uitto@" + contact;
    }

    /** Says {@code message} to the actors at {@code path} of the node at {@code contact}. */
    void tell(String contact, String path, Object message) {
        system.actorSelection(at(contact) + path).tell(message, system.deadLetters());
    }

    /** Whether the node at {@code contact} answers what every actor does, within {@code patience}. */
    boolean isHeard(String contact, Duration patience) {
        return system.actorSelection(at(contact) + "/user")
                .resolveOne(patience)
                .handle((found, failure) -> found != null)
                .toCompletableFuture()
                .join();
    }

    /** Has an actor of this kind run on the node at {@code contact}. */
    void deploy(String contact, Props actor) {
        Address there = AddressFromURIString.parse(at(contact));
        system.actorOf(actor.withDeploy(new Deploy(new RemoteScope(there))));
    }

    /** Returns when nothing more can come from it. */
    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
