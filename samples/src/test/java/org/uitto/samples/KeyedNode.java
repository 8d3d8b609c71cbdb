package org.uitto.samples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;

/** An application that counts requests with idempotency keys, and also runs with the jar of version 0.8. */
final class KeyedNode {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<RecordCommand<Count>> KEY = RecordBehavior.typeKey("Count");

    record Count(int value) implements KryoSerializable {}

    record Increment() implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            int next = tx.get(KEY, "all").map(Count::value).orElse(0) + 1;
            tx.put(KEY, "all", new Count(next));
            return next;
        }
    }

    private KeyedNode() {}

    static ActorSystem<Void> start(String settings) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        if (settings.contains("data-directory")) {
            ClusterSharding.get(system).init(Entity.of(KEY, context -> new RecordBehavior<Count>(context) {}));
        }
        return system;
    }

    /** Increments the count once for each key, and returns the result. The key starts with the method: call, run or update. */
    static int increment(ActorSystem<?> system, String owner, String key) throws ReflectiveOperationException {
        if (key.startsWith("update")) {
            return Records.of(system, KEY)
                    .withTimeout(TIMEOUT)
                    .withIdempotencyKey(key)
                    .blocking()
                    .update("all", count -> new Count(count.value() + 1))
                    .orElseThrow()
                    .value();
        }
        Transactions once = withKey(Transactions.of(system).withTimeout(TIMEOUT), owner, key);
        return key.startsWith("call") ? once.blocking().call(new Increment()) : once.run(new Increment()::run);
    }

    private static Transactions withKey(Transactions all, String owner, String key)
            throws ReflectiveOperationException {
        try {
            return (Transactions) Transactions.class
                    .getMethod("withIdempotencyKey", String.class, String.class)
                    .invoke(all, key, "increment");
        } catch (NoSuchMethodException _) {
            return all.withIdempotencyKey(owner, key, "increment");
        }
    }

    /** Takes the settings. Each line of the input has a number and a key, and is printed with its result. */
    public static void main(String[] arguments) throws Exception {
        ActorSystem<Void> system = start(arguments[0]);
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(line + " = " + increment(system, "", line.substring(line.indexOf(' ') + 1)) + ".");
            }
        } finally {
            system.terminate();
        }
    }
}
