package org.uitto.node.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Reaches other nodes through Pekko remoting. */
public record ArteryRemoting(ActorSystem<?> system) implements Remoting {
    @Override
    public ActorSelection select(String path) {
        return Adapter.toClassic(system).actorSelection(path);
    }

    @Override
    public <T> ActorRef<T> resolve(String path) {
        return ActorRefResolver.get(system).resolveActorRef(path);
    }

    @Override
    public boolean isLocal(ActorRef<?> actor) {
        return actor.path().address().hasLocalScope();
    }

    @Override
    public Stream<String> addressesOf(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).map(InetAddress::getHostAddress);
        } catch (UnknownHostException _) {
            return Stream.empty(); // The host names that the nodes use for each other need not resolve here.
        }
    }
}
