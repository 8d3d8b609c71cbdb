package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** A second entity type, which releases add and remove. Its one counter must survive the releases that lack the type. */
final class AddedType {
    private static final EntityTypeKey<Increment> KEY = EntityTypeKey.create(Increment.class, "Tally");

    record Increment(ActorRef<Total> replyTo) implements Values.Value {}

    /** The event, the state and the reply. */
    record Total(long count) implements Values.Value {}

    private static final class Tally extends ReplicatedBehavior<Increment, Total, Total> {
        @Override
        protected Total emptyState() {
            return new Total(0);
        }

        @Override
        protected CommandHandler<Increment, Total, Total> commandHandler() {
            return (state, command) ->
                    Effect().persist(new Total(state.count + 1)).thenReply(command.replyTo, after -> after);
        }

        @Override
        protected EventHandler<Total, Total> eventHandler() {
            return (state, event) -> event;
        }
    }

    private final EntityCluster cluster;
    private final Map<NodeId, SimulatedEntityType<Increment>> hosts = new HashMap<>();
    private long acknowledged;
    private long sentCount;

    AddedType(EntityCluster cluster) {
        this.cluster = cluster;
    }

    /** Hosts the type on a node that has started, if its release has it. */
    void onStarted(SimulatedProcess node) {
        Release release = Release.of(node.system());
        hosts.remove(node.id());
        if (release.has(Edit.ADD_TYPE) && !release.has(Edit.REMOVE_TYPE)) {
            var type = new SimulatedEntityType<>(node.raft(), Entity.of(KEY, context -> new Tally()));
            type.host();
            hosts.put(node.id(), type);
        }
    }

    /** Increments and checks the counter, if all nodes host the type. */
    void check() {
        if (hosts.keySet().containsAll(cluster.nodes())) {
            var type =
                    Objects.requireNonNull(hosts.get(cluster.setup().members().get(0)));
            Total total = cluster.retry("An added entity type is unavailable", () -> {
                sentCount++;
                return type.<Total>ask("tally", Increment::new, Duration.ofSeconds(10));
            });
            HistoryChecker.require(
                    total.count > acknowledged && total.count <= sentCount,
                    "An added entity type has a wrong state",
                    total,
                    acknowledged);
            acknowledged = total.count;
        }
    }
}
