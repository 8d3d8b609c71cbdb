package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.workload.TextEntity;

/** The entities of 100 bytes that the entity benchmarks create and write to. */
final class EntityWorkload {
    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(60);
    static final int PAYLOAD_BYTES = 100;

    private static final int FILL_IN_FLIGHT = 2048;
    private static final int WRITES_PER_REPLY = 512;
    private static final int REPLIES_IN_FLIGHT = 8;
    private static final int ENTITIES_PER_REPORT = 2_000_000;

    private static final long MIN_HEAP_MIB = 2048;
    private static final long BASE_HEAP_MIB = 512;
    private static final long HEAP_BYTES_PER_ENTITY = 400;

    private final ActorSystem<?> client;
    private final LocalCluster cluster;
    private final EntityTypeKey<TextEntity.Write> key;
    private final byte[] payload = new byte[PAYLOAD_BYTES];
    private final AtomicInteger created = new AtomicInteger();

    EntityWorkload(ActorSystem<?> client, LocalCluster cluster) {
        this(client, cluster, TextEntity.KEY);
    }

    EntityWorkload(ActorSystem<?> client, LocalCluster cluster, EntityTypeKey<TextEntity.Write> key) {
        this.key = key;
        this.client = client;
        this.cluster = cluster;
        ThreadLocalRandom.current().nextBytes(payload);
    }

    /** Returns the JVM option that gives a node enough heap for {@code count} entities; see docs/operate/sizing.md. */
    static String heapOption(int count) {
        return "-Xmx" + Math.max(MIN_HEAP_MIB, BASE_HEAP_MIB + ((count * HEAP_BYTES_PER_ENTITY) >> 20)) + "m";
    }

    CompletionStage<Long> write(int entity) {
        return refOf(entity).ask(replyTo -> new TextEntity.Write(payload, replyTo), REPLY_TIMEOUT);
    }

    EntityRef<TextEntity.Write> refOf(int entity) {
        return ClusterSharding.get(client).entityRefFor(key, idOf(entity));
    }

    private static String idOf(int entity) {
        return "leaf-" + entity;
    }

    /**
     * Creates the first {@code count} entities as fast as possible: slice by slice, which spares the disk store most compactions, and with
     * one reply for many commands.
     */
    void load(int count, Consumer<String> progress) throws InterruptedException, ExecutionException {
        int[] firstInSlice = new int[EntityTypeKey.SLICES];
        int[] nextInSlice = new int[count];
        Arrays.fill(firstInSlice, -1);
        for (int entity = count - 1; entity >= 0; entity--) {
            int slice = key.sliceOf(idOf(entity));
            nextInSlice[entity] = firstInSlice[slice];
            firstInSlice[slice] = entity;
        }
        TextEntity.Write unanswered = new TextEntity.Write(payload, client.ignoreRef());
        Deque<CompletionStage<Long>> replies = new ArrayDeque<>();
        for (int first : firstInSlice) {
            for (int entity = first; entity >= 0; entity = nextInSlice[entity]) {
                int sent = created.incrementAndGet();
                if (sent % WRITES_PER_REPLY == 0 || nextInSlice[entity] < 0) {
                    replies.add(write(entity));
                } else {
                    refOf(entity).tell(unanswered);
                }
                while (replies.size() > (sent == count ? 0 : REPLIES_IN_FLIGHT)) {
                    replies.remove().toCompletableFuture().get();
                }
                if (sent % ENTITIES_PER_REPORT == 0) {
                    progress.accept("Created " + sent + " entities");
                }
            }
        }
    }

    /**
     * Creates entities until there are {@code count}.
     *
     * @throws IllegalStateException at the first failed write
     */
    void fillTo(int count) throws InterruptedException, ExecutionException {
        int missing = count - created.get();
        if (missing == 0) {
            return;
        }
        AtomicReference<Throwable> firstFailure = new AtomicReference<>();
        ClosedLoopLoadGenerator.Listener<Long> listener = new ClosedLoopLoadGenerator.Listener<>() {
            @Override
            public void onFailure(long sentNanos, Throwable failure) {
                firstFailure.compareAndSet(null, failure);
            }
        };
        ClosedLoopLoadGenerator<TextEntity.Write, Long> fill =
                new ClosedLoopLoadGenerator<>(client, () -> write(created.getAndIncrement()), listener);
        fill.start(Math.min(FILL_IN_FLIGHT, missing), missing);
        while (!fill.drained().isDone() && firstFailure.get() == null) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        fill.stop().get();
        if (firstFailure.get() != null) {
            throw new IllegalStateException(
                    "Cannot create " + count + " entities: " + firstFailure.get() + System.lineSeparator()
                            + cluster.lastOutput(),
                    firstFailure.get());
        }
    }
}
