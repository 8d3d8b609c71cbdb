package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.balanceOf;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.log.GroupId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.tracing.CommandTracer;
import org.uitto.replicated.internal.tracing.CommandTracer.CommandLocation;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;
import org.uitto.replicated.internal.tracing.CommandTracing;

/** Each step's command and reply is treated as if it were sent alone, from a client and from the leader's own process. */
@Tag("thorough")
class StepChecksTest {
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Echo");

    interface Command {}

    /** Jackson drops the zone of its time. */
    record Timed(ZonedDateTime time, ActorRef<Zoned> replyTo) implements Command {}

    record Zoned(String zoneOfCommand, ZonedDateTime time) {}

    private static final ZonedDateTime TIME = ZonedDateTime.of(2020, 1, 1, 0, 0, 0, 0, ZoneId.of("Europe/Helsinki"));

    static final class Echo extends ReplicatedBehavior<Command, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Command, String, String> commandHandler() {
            return (_, command) -> command instanceof Timed timed
                    ? Effect()
                            .persist("timed")
                            .thenReply(
                                    timed.replyTo(),
                                    _ -> new Zoned(timed.time().getZone().getId(), TIME))
                    : Effect().persist("strict");
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, event) -> event;
        }
    }

    private final TransactionCluster cluster = new TransactionCluster(
            "pekko.actor.serialization-bindings { \"%s\" = jackson-json, \"%s\" = jackson-json }"
                    .formatted(Command.class.getName(), Zoned.class.getName()),
            "a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void stepsAreCheckedCopiedAndTraced() {
        ActorSystem<Void> node = cluster.nodes.system("a");
        ClusterSharding.get(node).init(Entity.of(KEY, _ -> new Echo()));
        List<String> traced = trace(node);
        List<Zoned> replies = new ArrayList<>();

        for (ActorSystem<Void> system : List.of(cluster.client, node)) {
            Transactions transactions = Transactions.of(system).withTimeout(TIMEOUT);
            var echo = ClusterSharding.get(system).entityRefFor(KEY, "1");

            replies.add(joined(transactions.<Zoned>submit(tx -> {
                tx.tell(cluster.account("anna"), new Credit(10));
                return tx.write(echo, replyTo -> new Timed(TIME, replyTo));
            })));
        }

        assertNotEquals(TIME.getZone().getId(), replies.get(0).zoneOfCommand());
        assertEquals(replies.get(0), replies.get(1));
        assertEquals(20, balanceOf(cluster.account("anna")));
        assertEquals(List.of("entities-Account Credit", "entities-Echo Timed"), traced);
    }

    /** Returns the steps of the transactions that {@code node} sends and handles. */
    private static List<String> trace(ActorSystem<?> node) {
        List<String> steps = new CopyOnWriteArrayList<>();
        CommandTracing.install(node, new CommandTracer() {
            @Override
            public Optional<CommandTracer.Call> called(GroupId group, Object command, boolean isRead) {
                return Optional.of(new CommandTracer.Call() {
                    @Override
                    public byte[] context() {
                        return new byte[1];
                    }

                    @Override
                    public void sent(long term, long session, long number) {}

                    @Override
                    public void ended(Optional<ReplicationException> failure) {}
                });
            }

            @Override
            public Handling handled(CommandLocation location, byte[] context) {
                return new Handling() {
                    @Override
                    public Runnable step(String group, Object command, boolean isRead) {
                        return () -> steps.add(group + " " + command.getClass().getSimpleName());
                    }
                };
            }
        });
        return steps;
    }
}
