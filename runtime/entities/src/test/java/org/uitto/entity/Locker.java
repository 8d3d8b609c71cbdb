package org.uitto.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotFailed;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.uitto.replicated.CommandHandlerWithReply;
import org.uitto.replicated.CommandHandlerWithReplyBuilderByState;
import org.uitto.replicated.EffectBuilder;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventHandlerBuilderByState;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.EventSourcedBehaviorWithEnforcedReplies;
import org.uitto.replicated.ReplyEffect;
import org.uitto.replicated.SignalHandler;

/** A parcel locker as it would be written for Pekko: its state is mutable, and null while it is free. */
@SuppressWarnings("NullAway")
class Locker extends EventSourcedBehaviorWithEnforcedReplies<Locker.Command, Locker.Event, Locker.Contents> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Locker");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Bound to a serializer by the tests. */
    interface Data {}

    sealed interface Command extends Data {}

    record Put(List<String> parcels, ActorRef<StatusReply<Long>> replyTo) implements Command {}

    record Look(ActorRef<String> replyTo) implements Command {}

    record Collect(ActorRef<Long> replyTo) implements Command {}

    record Forward(EntityRef<Command> target, ActorRef<Long> replyTo) implements Command {}

    record Forwarded(ActorRef<Long> replyTo) implements Command {}

    sealed interface Event extends Data {}

    record Stored(String parcel) implements Event {}

    record Emptied() implements Event {}

    static final class Contents implements Data {
        final List<String> parcels = new ArrayList<>();
    }

    private final ActorContext<Command> context;
    private boolean isRecovered;

    static Behavior<Command> create(String id) {
        return Behaviors.<Command>supervise(
                        Behaviors.setup(context -> EventSourcedBehavior.start(new Locker(context, id), context)))
                .onFailure(SupervisorStrategy.restart());
    }

    Locker(ActorContext<Command> context, String id) {
        super(PersistenceId.ofUniqueId("locker-" + id), SupervisorStrategy.restartWithBackoff(TIMEOUT, TIMEOUT, 0));
        this.context = context;
    }

    @Override
    public Contents emptyState() {
        return null;
    }

    @Override
    public CommandHandlerWithReply<Command, Event, Contents> commandHandler() {
        return inUse().orElse(always()).onAnyCommand(() -> Effect().unhandled().thenNoReply());
    }

    private CommandHandlerWithReplyBuilderByState<Command, Event, Contents, Contents> inUse() {
        return newCommandHandlerWithReplyBuilder()
                .forNonNullState()
                .onCommand(
                        Look.class,
                        (state, look) ->
                                Effect().reply(look.replyTo(), state.parcels + " at " + lastSequenceNumber(context)))
                .onCommand(Collect.class, collect -> empty(collect.replyTo()))
                .onCommand(Forwarded.class, forwarded -> empty(forwarded.replyTo()))
                .onCommand(Forward.class, this::forward);
    }

    private CommandHandlerWithReplyBuilderByState<Command, Event, Contents, Contents> always() {
        return newCommandHandlerWithReplyBuilder().forAnyState().onCommand(Put.class, this::put);
    }

    private ReplyEffect<Event, Contents> put(Put put) {
        if (!isRecovered || put.parcels().isEmpty()) {
            return Effect().reply(put.replyTo(), StatusReply.error("Nothing was stored"));
        }
        EffectBuilder<Event, Contents> stored = Effect()
                .persist(put.parcels().stream().map(Stored::new).toList())
                .thenRun(() -> context.getLog().debug("Stored {}", put.parcels()));
        return stored.thenReply(put.replyTo(), _ -> StatusReply.success(lastSequenceNumber(context)));
    }

    private ReplyEffect<Event, Contents> empty(ActorRef<Long> replyTo) {
        return Effect().persist(new Emptied()).thenReply(replyTo, _ -> lastSequenceNumber());
    }

    private ReplyEffect<Event, Contents> forward(Contents state, Forward forward) {
        return Effect()
                .none()
                .thenRun(() -> context.askWithStatus(
                        Long.class,
                        forward.target(),
                        TIMEOUT,
                        replyTo -> new Put(state.parcels, replyTo),
                        (_, _) -> new Forwarded(forward.replyTo())))
                .thenNoReply();
    }

    @Override
    public EventHandler<Contents, Event> eventHandler() {
        EventHandlerBuilderByState<Contents, Contents, Event> cases =
                newEventHandlerBuilder().forStateType(Contents.class);
        return cases.onEvent(Stored.class, (state, stored) -> {
                    Contents contents = state == null ? new Contents() : state;
                    contents.parcels.add(lastSequenceNumber(context) + ":" + stored.parcel());
                    return contents;
                })
                .onEvent(Emptied.class, () -> null)
                .build();
    }

    @Override
    public SignalHandler<Contents> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), _ -> isRecovered = true)
                .onSignal(SnapshotFailed.class, (_, _) -> isRecovered = false)
                .onSignal(PostStop.instance(), _ -> isRecovered = false)
                .build();
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return event instanceof Stored ? Set.of("lockers", "arrivals") : Set.of();
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(100, 2);
    }
}
