package org.uitto.testkit.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.Sequence;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.effect.KeyScope;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.part.Transact;

/** Empties the entity types of a running node between tests, which is much faster than a restart. Not for production data. */
public final class EntityCleaner {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
    private static final int PAGE_SIZE = 1_000;

    private final ClusterSharding sharding;
    private final DurableMessages messages;
    private final List<String> logs;
    private final Duration timeout;

    private EntityCleaner(ActorSystem<?> system, Duration timeout) {
        this.sharding = ClusterSharding.get(system);
        this.messages = Raft.get(system).operations().messages();
        this.logs = TestClock.logsOf(system, timeout);
        this.timeout = timeout;
    }

    /** Calls {@link #deleteAll(ActorSystem, Duration)} with a timeout of 60 s. */
    public static void deleteAll(ActorSystem<?> system) {
        deleteAll(system, DEFAULT_TIMEOUT);
    }

    /**
     * Deletes the entities of all types that {@code system} has initialized, with their timers, rows and unique keys, and waits for that. Durable
     * messages are delivered first, or discarded if they have failed. Scheduled calls are discarded. Afterwards, this system can use its idempotency keys again, and its {@link TestClock} has the real time. Retained events,
     * single actors and {@link Sequence}s stay. Only a leader in this system ignores the references of tables meanwhile.
     *
     * @param timeout for each request, and for starting another round of them
     * @throws IllegalStateException if entities or messages still appear after the timeout
     */
    public static void deleteAll(ActorSystem<?> system, Duration timeout) {
        TableCatalog.of(system).setEmptying(true);
        try {
            deleteUntilEmpty(system, timeout);
        } finally {
            TableCatalog.of(system).setEmptying(false);
        }
    }

    private static void deleteUntilEmpty(ActorSystem<?> system, Duration timeout) {
        EntityCleaner cleaner = new EntityCleaner(system, timeout);
        long endNanos = System.nanoTime() + timeout.toNanos();
        // One round can miss a message that moves between two groups.
        for (int emptyRounds = 0; emptyRounds < 2; ) {
            List<String> busy = cleaner.deleteOnce();
            emptyRounds = busy.isEmpty() ? emptyRounds + 1 : 0;
            if (!busy.isEmpty() && System.nanoTime() - endNanos > 0) {
                throw new IllegalStateException("The types " + busy + " still have entities or durable messages after "
                        + timeout.toMillis() + " ms. Stop the code that writes to them, or raise the timeout.");
            }
        }
        KeyScope.of(system).startNext();
        ScheduleClock.of(system).reset();
    }

    /** Returns the names of the types that were not empty. */
    private List<String> deleteOnce() {
        List<String> busy = new ArrayList<>();
        for (String log : logs) {
            if (await(messages.discard(log, CallScheduler.ALL_IDS, timeout)) > 0) {
                busy.add(Transact.CALLS_TYPE);
            }
        }
        for (EntityTypeKey<?> type : sharding.entityTypes()) {
            if (!type.name().equals(Sequence.TYPE_NAME)) {
                boolean hasMessages = discardStuckMessages(type);
                if (deletePage(type) || hasMessages) {
                    busy.add(type.name());
                }
            }
        }
        return busy;
    }

    /** Returns whether the type had any message. */
    private boolean discardStuckMessages(EntityTypeKey<?> type) {
        boolean hasMessages = false;
        for (EntityGroup group : await(sharding.groups(type, timeout))) {
            MessageStatus status = await(messages.list(group.name(), PAGE_SIZE, timeout));
            status.problems().forEach(problem -> await(messages.discard(group.name(), problem.id(), timeout)));
            hasMessages |= status.outboxCount() + status.inboxCount() > 0;
        }
        return hasMessages;
    }

    /** Returns whether the type had any entity. */
    private boolean deletePage(EntityTypeKey<?> type) {
        List<CompletableFuture<Boolean>> deletions =
                await(sharding.entityIds(type, Optional.empty(), PAGE_SIZE, timeout)).entityIds().stream()
                        .map(id ->
                                sharding.entityRefFor(type, id).delete(timeout).toCompletableFuture())
                        .toList();
        deletions.forEach(CompletableFuture::join);
        return !deletions.isEmpty();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
