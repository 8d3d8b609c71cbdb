package org.uitto.entity.internal.schedule;

import static org.uitto.replicated.internal.part.Transact.CALLS_PART;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.internal.schedule.ScheduledCall.Failure;
import org.uitto.entity.internal.schedule.ScheduledCall.Section;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.LeaderCall;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.messaging.MessageSettings;

/** The scheduled calls of one replica: their status, their removal, and a {@link CallDispatcher} for each term that it leads. */
public final class LogScheduler implements CallScheduler {
    /** The most calls that one step reads and changes, during which the log waits. */
    private static final int PAGE_SIZE = 200;

    private static final int MAX_FOUND = 3;

    final Log log;
    final ActorSystem<?> system;
    final ScheduleClock clock;
    final MessageSettings settings;
    final CallRunner runner;
    private @Nullable CallDispatcher dispatcher;

    public LogScheduler(Log log) {
        this.log = log;
        this.system = log.context().system();
        this.clock = ScheduleClock.of(system);
        this.settings = MessageSettings.of(system.settings().config());
        this.runner = CallRunner.load(system);
    }

    /** Returns the time of the replica, which the clocks of its peers bound. */
    long nowMillis() {
        return clock.ofReplica(log.context().clock().getAsLong());
    }

    String group() {
        return Objects.requireNonNull(log.context().storage()).group();
    }

    /** Returns null while their part does not run. */
    @Nullable
    CommittedCalls committed() {
        return log.stateOf(CALLS_PART) instanceof EntityTable table ? new CommittedCalls(system, table) : null;
    }

    /** Returns the parts that may have entities. Moves can give a type several, of which the one in service comes first. */
    List<String> parts() {
        return log.parts().stream()
                .filter(part -> !(log.stateOf(part) instanceof EntityTable table
                        && table.rangeOrAll().isEmpty()))
                .sorted(Comparator.comparing(
                        part -> !(log.stateOf(part) instanceof EntityTable table) || table.isOutOfService()))
                .toList();
    }

    @Override
    public void onLeadershipGained(Mailboxes<Object> mailboxes) {
        dispatcher = new CallDispatcher(this, mailboxes);
    }

    @Override
    public void onLeadershipEnded() {
        Objects.requireNonNull(dispatcher).end();
        dispatcher = null;
    }

    @Override
    public void onChanged() {
        Objects.requireNonNull(dispatcher).onChanged();
    }

    @Override
    public CompletionStage<?> status(int limit) {
        return orRejection(Objects.requireNonNull(committed()).status(nowMillis(), limit));
    }

    @Override
    public CompletionStage<?> find(String type) {
        return orRejection(Objects.requireNonNull(committed())
                .scan(Section.SOURCES.at(ScheduledCall.sourceOfType(type)), MAX_FOUND)
                .thenApply(reply -> new FoundCalls(reply.rows().stream()
                        .limit(MAX_FOUND)
                        .map(ViewReply.Row::entityId)
                        .toList())));
    }

    private static CompletionStage<?> orRejection(CompletionStage<?> query) {
        return query.<Object>handle((result, failure) -> {
            if (failure == null) {
                return result;
            } else if (StageFailures.causeOf(failure) instanceof RejectionException refused) {
                return refused.rejection();
            }
            throw new CompletionException(failure);
        });
    }

    @Override
    public LeaderCall resolve(Optional<String> id, boolean discards) {
        return update(
                table -> id.map(own -> namesOf(table, own))
                        .orElseGet(() -> table.namesIn(Section.PARKED.all(), PAGE_SIZE)),
                call -> discards ? Optional.empty() : Optional.of(retried(call)));
    }

    private static List<String> namesOf(CallTable table, String id) {
        if (id.equals(ALL_IDS)) {
            return table.namesIn(ViewRange.ALL, PAGE_SIZE);
        }
        return id.startsWith(ID_PREFIX) && id.length() > ID_PREFIX.length()
                ? List.of(id.substring(ID_PREFIX.length()))
                : List.of();
    }

    private ScheduledCall retried(ScheduledCall call) {
        return call.failure()
                .map(last -> call.with(new Failure(last.procedureClass(), last.error(), 0, 0, nowMillis(), false)))
                .orElse(call);
    }

    @Override
    public LeaderCall discardCallsOf(long source) {
        return update(table -> table.namesIn(Section.SOURCES.at(source), PAGE_SIZE), _ -> Optional.empty());
    }

    private LeaderCall update(
            Function<CallTable, List<String>> names, Function<ScheduledCall, Optional<ScheduledCall>> change) {
        return new LeaderCall(system, "") {
            @Override
            public Expansion expand(Source source) {
                CallTable table = new CallTable(source);
                return table.update(names.apply(table), settings.maxMessageBytes(), change);
            }
        };
    }
}
