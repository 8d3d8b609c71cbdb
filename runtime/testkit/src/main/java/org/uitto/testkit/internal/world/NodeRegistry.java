package org.uitto.testkit.internal.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.dispatch.Mailbox;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;

/** The nodes of a world and all of their incarnations. Maps each actor to the incarnation that owns it. */
final class NodeRegistry {
    private final World world;
    private final Map<NodeId, SimulatedNode> nodes = new HashMap<>();
    private final Map<String, SimulatedNodeIncarnation> byActorName = new HashMap<>();
    private final Deque<SimulatedNodeIncarnation> pendingCleanup = new ArrayDeque<>();

    NodeRegistry(World world) {
        this.world = world;
    }

    SimulatedNode node(NodeId id) {
        return nodes.computeIfAbsent(id, missing -> new SimulatedNode(world, missing));
    }

    void register(SimulatedNodeIncarnation incarnation) {
        byActorName.put(incarnation.actorName(), incarnation);
    }

    void scheduleCleanup(SimulatedNodeIncarnation dead) {
        pendingCleanup.add(dead);
    }

    /** Returns the next crashed incarnation whose actors must be stopped; null if there is none. */
    @Nullable
    SimulatedNodeIncarnation nextToCleanUp() {
        return pendingCleanup.poll();
    }

    /** Returns the incarnation that owns the actor of {@code mailbox}; null if there is none. */
    @Nullable
    SimulatedNodeIncarnation ownerOf(Mailbox mailbox) {
        return byActorName.isEmpty() ? null : ownerOf(mailbox.actor().self().path());
    }

    /** Returns the incarnation that owns the actor at {@code path}; null if there is none. */
    @Nullable
    @SuppressWarnings("ReferenceEquality")
    SimulatedNodeIncarnation ownerOf(ActorPath path) {
        ActorPath top = path;
        ActorPath parent = top.parent();
        ActorPath grandparent = parent.parent();
        if (parent == grandparent) {
            return null;
        }
        while (true) {
            ActorPath next = grandparent.parent();
            if (next == grandparent) {
                return parent.name().equals("user") ? byActorName.get(top.name()) : null;
            }
            top = parent;
            parent = grandparent;
            grandparent = next;
        }
    }
}
