package org.uitto.entity.internal.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.uitto.entity.internal.schedule.ScheduledCall.INDEX;
import static org.uitto.entity.internal.schedule.ScheduledCall.KEY;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.schedule.ScheduledCall.Section;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.entity.internal.view.index.ViewIndex;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.MessageStatus.Kind;
import org.uitto.replicated.MessageStatus.Problem;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Queries the index of the committed calls. Used on the replica's thread. With the disk store, a result arrives on
 * another. It fails with a {@link RejectionException} while the index is being built or written.
 */
record CommittedCalls(ActorSystem<?> system, EntityTable table) {
    /** Returns the time in the key of a row. */
    static long millisOf(ViewReply.Row row) {
        return (Long)
                Objects.requireNonNull(ViewKeys.keyOf(row.position()).parts().getLast());
    }

    /** @param limit {@link ViewRequest#COUNT} to get only the number of the rows */
    CompletableFuture<ViewReply> scan(ViewRange range, int limit) {
        var request = new ViewRequest<>(
                INDEX.name(),
                INDEX.version(),
                EntityTypeKey.SLICES,
                range.lowest(),
                range.end(),
                false,
                limit,
                system.<ViewReply>ignoreRef());
        return ViewIndex.query(KEY, table, table.rangeOrAll(), Objects.requireNonNull(ExtendedViewRequest.of(request)))
                .thenApply(result -> {
                    if (result instanceof Rejection refusal) {
                        throw new RejectionException(refusal);
                    }
                    return (ViewReply) result;
                })
                .toCompletableFuture();
    }

    /** Returns the calls that are due or have failed, as the inbox of the log. */
    CompletionStage<MessageStatus> status(long nowMillis, int limit) {
        if (table.count() == 0) {
            return completedFuture(MessageStatus.NONE);
        }
        ViewRange due = Section.PENDING.before(nowMillis + 1);
        var dueCount = scan(due, ViewRequest.COUNT);
        var retryingCount = scan(Section.RETRYING.all(), ViewRequest.COUNT);
        var parkedCount = scan(Section.PARKED.all(), ViewRequest.COUNT);
        var firstDue = scan(due, 1);
        var retrying = scan(Section.RETRYING.all(), Math.max(1, limit));
        var parked = scan(Section.PARKED.all(), Math.max(1, limit));
        return CompletableFuture.allOf(dueCount, retryingCount, parkedCount, firstDue, retrying, parked)
                .thenApply(_ -> {
                    long oldestMillis = Stream.of(firstDue, retrying, parked)
                            .flatMap(reply -> reply.join().rows().stream().limit(1))
                            .mapToLong(CommittedCalls::millisOf)
                            .reduce(nowMillis, Math::min);
                    List<Problem> problems = Stream.concat(
                                    problemsIn(parked.join(), Kind.PARKED, limit),
                                    problemsIn(retrying.join(), Kind.RETRYING, limit))
                            .toList();
                    return new MessageStatus(
                            0,
                            dueCount.join().count()
                                    + retryingCount.join().count()
                                    + parkedCount.join().count(),
                            parkedCount.join().count(),
                            0,
                            Duration.ofMillis(nowMillis - oldestMillis),
                            false,
                            problems);
                });
    }

    private Stream<Problem> problemsIn(ViewReply reply, Kind kind, int limit) {
        return reply.rows().stream().limit(limit).map(row -> {
            try {
                var failure = (ScheduledCall.Failure) row.value().value(KryoCodec.get(system));
                return new Problem(
                        CallScheduler.ID_PREFIX + row.entityId(),
                        kind,
                        "",
                        row.entityId(),
                        failure.procedureClass(),
                        failure.error());
            } catch (KryoSerializationException e) {
                throw new CompletionException(e);
            }
        });
    }
}
