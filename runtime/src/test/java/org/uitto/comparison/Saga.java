package org.uitto.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.TestException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.uitto.comparison.SagaProtocol.Command;
import org.uitto.comparison.SagaProtocol.Do;
import org.uitto.comparison.SagaProtocol.Finish;
import org.uitto.comparison.SagaProtocol.Get;
import org.uitto.comparison.SagaProtocol.Goodbye;
import org.uitto.comparison.SagaProtocol.History;
import org.uitto.comparison.SagaProtocol.Progress;
import org.uitto.comparison.SagaProtocol.Task;
import org.uitto.comparison.SagaProtocol.Variant;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.ClusterShardingSettings;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.ShardingMessageExtractor;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.SignalHandler;

/** An entity that runs one step at a time, and stashes the others. {@link Platform} compiles this file again with Pekko's imports. */
public final class Saga extends EventSourcedBehavior<Command, Progress, History> {
    private static final Duration DELAY = Duration.ofMillis(5);

    /** Starts these entities. */
    public static final class Access implements SagaProtocol.Starter {
        @Override
        public BiConsumer<String, Command> start(
                ActorSystem<?> system, Variant variant, BiConsumer<String, String> trace) {
            if (variant == Variant.EXTRACTOR) {
                var pairs = ClusterSharding.get(system)
                        .init(entity(system, variant, trace).withMessageExtractor(new PairExtractor()));
                return (id, command) -> pairs.tell(Map.entry(id, command));
            }
            var region = ClusterSharding.get(system).init(entity(system, variant, trace));
            return (id, command) -> region.tell(new ShardingEnvelope<>(id, command));
        }
    }

    private static final class PairExtractor extends ShardingMessageExtractor<Map.Entry<String, Command>, Command> {
        @Override
        public String entityId(Map.Entry<String, Command> envelope) {
            return envelope.getKey();
        }

        @Override
        public String shardId(String entityId) {
            return "0";
        }

        @Override
        public Command unwrapMessage(Map.Entry<String, Command> envelope) {
            return envelope.getValue();
        }
    }

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final EntityContext<Command> entity;
    private final Consumer<String> trace;
    private final ActorRef<String> adapter;
    private final ActorRef<ActorRef<String>> worker;

    /** The number of steps that this activation has started. */
    private int startedCount;

    private Saga(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            EntityContext<Command> entity,
            BiConsumer<String, String> trace) {
        super(PersistenceId.of(
                entity.getEntityTypeKey().name(), context.getSelf().path().name()));
        this.context = context;
        this.timers = timers;
        this.entity = entity;
        this.trace = text -> trace.accept(entity.getEntityId(), text);
        this.adapter = context.messageAdapter(String.class, Finish::new);
        this.worker = context.spawn(
                Behaviors.receiveMessage(replyTo -> {
                    replyTo.tell("worked");
                    return Behaviors.same();
                }),
                "worker");
    }

    static EntityTypeKey<Command> key(Variant variant) {
        return EntityTypeKey.create(Command.class, variant.name());
    }

    static Entity<Command, ShardingEnvelope<Command>> entity(
            ActorSystem<?> system, Variant variant, BiConsumer<String, String> trace) {
        var plain = Entity.of(
                key(variant),
                entity -> Behaviors.<Command>setup(
                        context -> Behaviors.withTimers(timers -> new Saga(context, timers, entity, trace))));
        return switch (variant) {
            case DEFAULT, EXTRACTOR -> plain;
            case STOP_MESSAGE -> plain.withStopMessage(new Goodbye());
            case REMEMBERED ->
                plain.withSettings(ClusterShardingSettings.create(system).withRememberEntities(true));
        };
    }

    @Override
    public History emptyState() {
        return new History(List.of(), null);
    }

    @Override
    public Optional<Integer> stashCapacity() {
        return Optional.of(SagaProtocol.STASH_CAPACITY);
    }

    @Override
    public EventHandler<History, Progress> eventHandler() {
        return History::after;
    }

    @Override
    public CommandHandler<Command, Progress, History> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Do.class, this::onDo)
                .onCommand(Finish.class, this::onFinish)
                .onCommand(Get.class, (history, get) -> Effect().reply(get.replyTo(), history))
                .onCommand(
                        Goodbye.class,
                        _ -> Effect()
                                .none()
                                .thenRun(() -> trace.accept("goodbye"))
                                .thenStop())
                .build();
    }

    @Override
    public SignalHandler<History> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), history -> {
                    trace.accept("started " + persistenceId().id() + " " + history + " "
                            + context.getChildren().size() + " "
                            + context.getChild("worker").isPresent());
                    work(history);
                })
                .onSignal(PostStop.instance(), history -> trace.accept("stopped " + history))
                .onSignal(Terminated.class, (_, _) -> adapter.tell("terminated"))
                .onSignal(
                        ChildFailed.class,
                        (_, failed) ->
                                adapter.tell(String.valueOf(failed.getCause().getMessage())))
                .build();
    }

    private Effect<Progress, History> onDo(History history, Do step) {
        if (history.running() != null) {
            return Effect().stash();
        } else if (step.task() == Task.STOP) {
            return Effect().stop();
        } else if (step.task() == Task.PASSIVATE) {
            entity.getShard().tell(new ClusterSharding.Passivate<>(context.getSelf()));
            return Effect().none();
        }
        return Effect()
                .persist(new Progress(step.number(), step.task()))
                .thenRun(this::work)
                .thenReply(step.replyTo(), History::last);
    }

    private Effect<Progress, History> onFinish(History history, Finish finish) {
        String text = "finished " + history.last() + " " + finish.result() + " " + startedCount + " "
                + timers.isTimerActive("step");
        timers.cancel("step");
        context.cancelReceiveTimeout();
        return Effect()
                .persist(new Progress(history.last(), null))
                .thenRun(() -> trace.accept(text))
                .thenUnstashAll();
    }

    private void work(History history) {
        Task task = history.running();
        if (task == null) {
            return;
        }
        startedCount++;
        trace.accept("working " + history.last());
        Finish finish = new Finish(task.name());
        switch (task) {
            case SELF -> context.getSelf().tell(finish);
            case TIMER -> timers.startSingleTimer("step", finish, DELAY);
            case REPLACED_TIMER -> {
                timers.startSingleTimer("step", new Finish("obsolete"), Duration.ZERO);
                timers.startSingleTimer("step", finish, DELAY);
            }
            case PERIODIC_TIMER -> timers.startTimerWithFixedDelay("step", finish, DELAY);
            case SCHEDULE_ONCE -> context.scheduleOnce(DELAY, context.getSelf(), finish);
            case RECEIVE_TIMEOUT -> context.setReceiveTimeout(DELAY.multipliedBy(10), finish);
            case PIPE ->
                context.pipeToSelf(
                        CompletableFuture.failedFuture(new TestException("piped")),
                        (_, failure) -> new Finish(String.valueOf(failure.getMessage())));
            case ADAPTER -> worker.tell(adapter);
            case ASK ->
                context.ask(
                        String.class,
                        worker,
                        Duration.ofMinutes(1),
                        replyTo -> replyTo,
                        (reply, _) -> new Finish("asked " + reply));
            case WATCH, WATCH_WITH, FAILED_CHILD -> endChild(task, finish);
            case WAIT, STOP, PASSIVATE -> {}
        }
    }

    private void endChild(Task task, Finish finish) {
        ActorRef<String> child = context.spawn(
                Behaviors.receiveMessage(text -> {
                    throw new TestException(text);
                }),
                "child");
        if (task == Task.WATCH_WITH) {
            context.watchWith(child, finish);
        } else {
            context.watch(child);
        }
        if (task == Task.FAILED_CHILD) {
            child.tell("failed");
        } else {
            context.stop(child);
        }
    }
}
