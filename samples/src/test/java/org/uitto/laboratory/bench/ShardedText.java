package org.uitto.laboratory.bench;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.laboratory.workload.TextEntity.Text;
import org.uitto.laboratory.workload.TextEntity.Write;
import org.uitto.laboratory.workload.TextEntity.Written;

/**
 * {@link TextEntity} as a Pekko {@code EventSourcedBehavior} with the same messages, and a Pekko Cluster node that
 * hosts it.
 */
final class ShardedText extends EventSourcedBehavior<Write, Written, Text> {
    static final EntityTypeKey<Write> KEY = EntityTypeKey.create(Write.class, "Text");

    private ShardedText(String id) {
        super(PersistenceId.of(KEY.name(), id));
    }

    /** Joins the cluster. Members without the role {@code host} run only a shard proxy. */
    static ActorSystem<Void> start(File settings) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "sharded",
                ConfigFactory.load(ConfigFactory.parseFile(settings).withFallback(ConfigFactory.defaultApplication())));
        ClusterSharding.get(system)
                .init(Entity.of(KEY, context -> new ShardedText(context.getEntityId()))
                        .withRole("host"));
        return system;
    }

    /** Runs a node with the settings in a file, until its standard input ends. */
    public static void main(String[] arguments) throws IOException {
        start(new File(arguments[0]));
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    @Override
    public Text emptyState() {
        return new Text(0, new byte[0]);
    }

    @Override
    public CommandHandler<Write, Written, Text> commandHandler() {
        return (state, write) ->
                Effect().persist(new Written(write.payload())).thenReply(write.replyTo(), Text::writes);
    }

    @Override
    public EventHandler<Text, Written> eventHandler() {
        return (state, written) -> new Text(state.writes() + 1, written.payload());
    }
}
