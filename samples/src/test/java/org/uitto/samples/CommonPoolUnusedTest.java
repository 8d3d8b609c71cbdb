package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.Backups;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityRef;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.health.Live;
import org.uitto.health.Ready;
import org.uitto.internal.testing.OneNode;
import org.uitto.log.MembershipChange;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Teller;
import org.uitto.tools.server.LoopbackPorts;

/** Complements {@link CommonPoolArchitectureTest}, which cannot see what libraries do: a node never starts a thread of the common pool. */
@Tag("thorough")
@Timeout(240)
class CommonPoolUnusedTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void callsCompleteWithoutTheCommonPool(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.util.concurrent.ForkJoinPool.common.threadFactory=" + HaltingFactory.class.getName(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Calls.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, node.waitFor(), Files.readString(output));
        } finally {
            node.destroyForcibly();
        }
    }

    /** Ends the process with the stack trace of the first use of the pool. */
    public static final class HaltingFactory implements ForkJoinPool.ForkJoinWorkerThreadFactory {
        @Override
        public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
            Thread.dumpStack();
            Runtime.getRuntime().halt(1);
            throw new AssertionError();
        }
    }

    /** The child process. */
    public static final class Calls {
        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);
            ActorSystem<Void> system =
                    ActorSystem.create(Behaviors.empty(), "calls", OneNode.settings(folder, LoopbackPorts.one()));
            try {
                call(system, folder);
            } finally {
                system.terminate();
                get(system.getWhenTerminated());
            }
        }

        private static void call(ActorSystem<Void> system, Path folder) throws Exception {
            ClusterSharding sharding = ClusterSharding.get(system);
            sharding.init(Entity.of(Account.KEY, context -> new Account(context.getEntityId()))
                    .withGroups(2));
            EntityRef<Account.Command> anna = sharding.entityRefFor(Account.KEY, "anna");
            get(anna.<Long>askWithStatus(replyTo -> new Account.Deposit(5, replyTo), TIMEOUT));
            get(anna.<Account.State>read(Consistency.linearizable(), Account.Look::new, TIMEOUT));
            get(new Teller(system).transfer("anna", "bert", 1));
            get(new Teller(system).finishAll());
            get(sharding.count(Account.KEY, TIMEOUT));
            get(anna.delete(TIMEOUT));

            Events events = Events.of(system);
            get(events.currentEventsBySlices(Account.KEY, 0, 1023, EventOffset.NONE)
                    .runWith(Sink.ignore(), system));
            get(events.eventsBySlices(Account.KEY, 0, 1023, EventOffset.NONE).runWith(Sink.head(), system));

            List<String> groups = get(sharding.groups(Account.KEY, TIMEOUT)).stream()
                    .map(EntityGroup::name)
                    .toList();
            Operations operations = Raft.get(system).operations();
            get(new Live(system.classicSystem()).get());
            get(new Ready(system.classicSystem()).get());
            get(operations.statuses(TIMEOUT));
            get(operations.changeMembers(
                    groups.getFirst(), MembershipChange.NONE.agreeingOn(ProtocolVersion.PRESENT), TIMEOUT));
            get(operations
                    .backups()
                    .make(new Backups.Wanted(groups, folder.resolve("backup"), Optional.empty(), TIMEOUT)));
        }

        private static <T> T get(CompletionStage<T> stage) throws Exception {
            return stage.toCompletableFuture().get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
