package org.uitto.replicated.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.protocol.ProxyInput;

class LeaderNotifierTest {
    private final List<String> notified = new ArrayList<>();

    @SuppressWarnings("unchecked")
    private ActorRef<ProxyInput> remoteProxy(String name) {
        return (ActorRef<ProxyInput>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ActorRef.class},
                (_, method, _) -> method.getName().equals("path")
                        ? ActorPaths.fromString("pekko://s@h:1/user/" + name)
                        : notified.add(name));
    }

    @Test
    void aProxyOfAnUnsupportedReleaseLearnsNoLeader() {
        var info = new ProxyInput.LeaderInfo(1, Optional.of("a"), List.of(), true, Optional.empty(), 9);
        LeaderNotifier notifier = new LeaderNotifier();

        for (String name : List.of("p", "p~v3", "p" + OlderPeers.NAME_SUFFIX)) {
            notifier.send(remoteProxy(name), info);
        }

        assertEquals(List.of("p" + OlderPeers.NAME_SUFFIX), notified);
    }
}
