package org.uitto.node.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;

/** Reaches the actors of any node by path. Delivery is at most once. Thread-safe. */
public interface Remoting {
    /** Returns a selection, which looks {@code path} up for each message. */
    ActorSelection select(String path);

    /** Returns a reference to the actor at {@code path}, which need not exist. */
    <T> ActorRef<T> resolve(String path);

    /** Returns the reference to an actor of this process for a serialized command. A simulation routes its messages over the network. */
    default <T> ActorRef<T> export(ActorRef<T> actor) {
        return actor;
    }

    /** Returns whether {@code actor} is in this process. */
    boolean isLocal(ActorRef<?> actor);

    /** Returns the IP addresses of {@code host}; none if it is unknown. May block. */
    Stream<String> addressesOf(String host);

    /** Returns why this client is refused, if the nodes that have replied all belong to another cluster than the one that it names. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /** Returns whether every contact point has replied, with a {@link #refusal}. */
    default boolean isRefusedEverywhere() {
        return false;
    }

    /** Blocks until this client is known to be admitted or refused, or the timeout has passed. */
    default void awaitAdmission(Duration timeout) {}
}
