package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.cluster.SmallMachineOptions;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity.Text;
import org.uitto.laboratory.workload.TextEntity.Write;

/**
 * Measures writes that each give an entity a new random unique key, beside the same writes to a type without a constraint, on three node
 * processes. The two loads alternate each second. Each ratio covers ten seconds, and the first ones are the warm-up.
 *
 * <p>Arguments: the number of entities, the store ({@code heap} or {@code disk}), and the number of ratios. Any further ones are JVM options of the nodes.
 */
public final class UniqueKeysBenchmark {
    private static final EntityTypeKey<Write> PLAIN = EntityTypeKey.create(Write.class, "Plain");
    private static final EntityTypeKey<Write> UNIQUE = EntityTypeKey.create(Write.class, "Unique");
    private static final Unique<Text> EMAIL = Unique.of(UNIQUE, "email", 1, text -> Optional.of(keyOf(text.payload())));
    private static final int IN_FLIGHT = 256;
    private static final int TURNS = 5;

    /** Hosts the types on a node that lists this class in {@code pekko.actor.typed.extensions}. */
    public static final class Host extends ExtensionId<Extension> {
        private static final Host INSTANCE = new Host();

        /** Called by Pekko. */
        public static Host getInstance() {
            return INSTANCE;
        }

        @Override
        public Extension createExtension(ActorSystem<?> system) {
            ClusterSharding.get(system).init(Entity.of(PLAIN, _ -> new BenchOrder()));
            ClusterSharding.get(system)
                    .init(Entity.of(UNIQUE, _ -> new BenchOrder()).withUnique(EMAIL));
            return new Extension() {};
        }
    }

    private UniqueKeysBenchmark() {}

    private static Key keyOf(byte[] payload) {
        return Key.of(HexFormat.of().formatHex(payload, 0, 8) + "@example.com");
    }

    public static void main(String[] arguments) throws Exception {
        int count = Integer.parseInt(arguments[0]);
        LocalCluster.Options options = new LocalCluster.Options(
                "uitto.entities.store = " + arguments[1] + "\npekko.actor.typed.extensions += \"" + Host.class.getName()
                        + "\"",
                SmallMachineOptions.javaOptions(Arrays.copyOfRange(arguments, 3, arguments.length)));
        Consumer<String> out = System.out::println;
        try (Run run = new Run(LocalCluster.create(SampleActor.COUNTER, options), out)) {
            run.cluster().startAll();
            ClusterSharding sharding = ClusterSharding.get(run.startClient("uitto.proxy.give-up-after = 55 s"));
            for (EntityTypeKey<Write> type : List.of(PLAIN, UNIQUE)) {
                for (int first = 0; first < count; first += 1_000) {
                    for (var reply : IntStream.range(first, Math.min(count, first + 1_000))
                            .mapToObj(entity -> write(sharding, type, entity))
                            .toList()) {
                        Run.join(reply);
                    }
                }
            }
            for (int left = Integer.parseInt(arguments[2]); left > 0; left--) {
                double plain = 0;
                double unique = 0;
                for (int turn = 0; turn < TURNS; turn++) {
                    plain += writesInOneSecond(run, PLAIN, count);
                    unique += writesInOneSecond(run, UNIQUE, count);
                }
                run.log(String.format(
                        Locale.ROOT,
                        "%,.0f writes/s with a new key, %,.0f plain; ratio %.2f",
                        unique / TURNS,
                        plain / TURNS,
                        unique / plain));
            }
        }
    }

    private static CompletionStage<Long> write(ClusterSharding sharding, EntityTypeKey<Write> type, int entity) {
        byte[] payload = new byte[EntityWorkload.PAYLOAD_BYTES];
        ThreadLocalRandom.current().nextBytes(payload);
        return sharding.entityRefFor(type, "user-" + entity)
                .ask(replyTo -> new Write(payload, replyTo), EntityWorkload.REPLY_TIMEOUT);
    }

    private static double writesInOneSecond(Run run, EntityTypeKey<Write> type, int count) throws Exception {
        ClusterSharding sharding = ClusterSharding.get(run.client());
        Latencies<Long> latencies = new Latencies<>();
        Latencies.Phase phase = latencies.measure(
                run.client(),
                () -> write(sharding, type, ThreadLocalRandom.current().nextInt(count)),
                IN_FLIGHT,
                Latencies.lasting(Duration.ofSeconds(1)));
        latencies.requireNoFailure();
        return (double) phase.latencyNanos().getTotalCount();
    }
}
