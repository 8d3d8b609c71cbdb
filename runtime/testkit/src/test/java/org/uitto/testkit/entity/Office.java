package org.uitto.testkit.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Deletable;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/** Records its tasks, and stashes them while it is closed. The order "at" or "every" gives it such a timer, and "overdue" one that stays declared. */
final class Office extends ReplicatedBehavior<Office.Command, String, Office.Records>
        implements Deletable<Office.Records> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Office");
    static final Duration INTERVAL = Duration.ofSeconds(10);

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
    uitto.kryo.registrations {
      "org.uitto.testkit.entity.Office$Command" { Order = 7200, Task = 7201, Fired = 7202 }
      "org.uitto.testkit.entity.Office$Records" = 7203
    }
    """);

    /** Makes the task "newer" unreadable, as if the nodes lacked its classes. */
    static volatile boolean isOutdated;

    /** Makes the creation of an office fail. */
    static volatile boolean isBroken;

    /** The number of further creations that fail. */
    static final AtomicInteger FAILURES = new AtomicInteger();

    /** The number of offices that were created, on all nodes. */
    static final AtomicInteger CREATIONS = new AtomicInteger();

    /** The number of messages of 1 MiB that the order "broadcast" has sent, to a type that no node hosts. */
    static final AtomicInteger BROADCASTS = new AtomicInteger();

    sealed interface Command extends KryoSerializable {}

    /** Never stashed. Its text is recorded, unless it is "get". */
    record Order(String text, ActorRef<Records> replyTo) implements Command {}

    /** Its text is recorded, unless it names a failure. */
    record Task(String text, ActorRef<Records> replyTo) implements Command {
        Task {
            if (isOutdated && text.equals("newer")) {
                throw new IllegalArgumentException("Unknown task");
            }
        }
    }

    record Fired(String timer) implements Command {}

    record Records(List<String> all) implements KryoSerializable {
        boolean isClosed() {
            return all.lastIndexOf("close") > all.lastIndexOf("open");
        }

        /** Returns the records after the last "open". */
        List<String> sinceOpened() {
            return all.subList(all.lastIndexOf("open") + 1, all.size());
        }
    }

    private final TimerScheduler<Command> scheduler;
    private final Runnable passivation;

    private Office(TimerScheduler<Command> scheduler, Runnable passivation) {
        if (isBroken || FAILURES.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
            throw new IllegalStateException("Out of order");
        }
        CREATIONS.incrementAndGet();
        this.scheduler = scheduler;
        this.passivation = passivation;
    }

    static Entity<Command, ?> entity() {
        return Entity.of(
                KEY,
                context -> Behaviors.<Command>setup(actor -> Behaviors.withTimers(timers -> new Office(
                        timers, () -> context.getShard().tell(new ClusterSharding.Passivate<>(actor.getSelf()))))));
    }

    /** A log entry may have 64 KiB. */
    static EntityTestKit kit(String settings) {
        return EntityTestKit.of(entity())
                .config(ConfigFactory.parseString(
                                "uitto { pieces.max-bytes = 64 KiB, replica.max-event-bytes = 64 KiB, entities.shared-log = none }\n"
                                        + settings)
                        .withFallback(REGISTRATIONS));
    }

    @Override
    public boolean isDeleted(Records state) {
        return state.all().contains("deleted");
    }

    @Override
    protected Records emptyState() {
        return new Records(List.of());
    }

    @Override
    protected CommandHandler<Command, String, Records> commandHandler() {
        return (state, command) -> {
            if (command instanceof Order order) {
                return onOrder(order);
            } else if (command.equals(new Fired("broadcast"))) {
                return Effect()
                        .none()
                        .thenSend(EntityTypeKey.create(Command.class, "Absent"), "x", new Fired("x".repeat(1 << 20)))
                        .thenRun((Records _) -> BROADCASTS.incrementAndGet());
            } else if (state.isClosed()
                    || (command instanceof Task task
                            && task.text().equals("after first")
                            && !state.all().contains("first"))) {
                return Effect().stash();
            }
            return command instanceof Task task ? onTask(task) : Effect().persist(((Fired) command).timer() + " fired");
        };
    }

    private Effect<String, Records> onOrder(Order order) {
        Effect<String, Records> recorded = Effect().persist(order.text()).thenReply(order.replyTo(), after -> after);
        return switch (order.text()) {
            case "get" -> Effect().none().thenReply(order.replyTo(), after -> after);
            case "open", "look" -> recorded.thenUnstashAll();
            case "release" ->
                Effect()
                        .none()
                        .thenReply(order.replyTo(), (Records after) -> after)
                        .thenUnstashAll();
            case "open only" -> Effect().persist("open").thenReply(order.replyTo(), after -> after);
            case "recreate" -> Effect().persist(List.of("deleted", "new")).thenReply(order.replyTo(), after -> after);
            case "recreate longer" ->
                Effect().persist(List.of("deleted", "new", "new", "new")).thenReply(order.replyTo(), after -> after);
            case "broadcast" ->
                recorded.thenRun((Records _) ->
                        scheduler.startTimerWithFixedDelay(new Fired("broadcast"), Duration.ofMillis(200)));
            case "delete too large" -> Effect().persist(List.of("x".repeat(70_000), "deleted"));
            case "stop" -> recorded.thenStop();
            case "schedule" ->
                recorded.thenRun(
                        (Records _) -> scheduler.startSingleTimer(new Fired("scheduled"), Duration.ofSeconds(1)));
            case "schedule two" ->
                recorded.thenRun((Records _) -> {
                    scheduler.startSingleTimer(new Fired("first"), Duration.ofSeconds(1));
                    scheduler.startSingleTimer(new Fired("second"), Duration.ofMillis(1_500));
                });
            case "tick" ->
                recorded.thenRun((Records _) -> {
                    scheduler.startTimerAtFixedRate("tick", new Fired("tick"), Duration.ofMillis(100));
                    scheduler.startSingleTimer(new Fired("last"), Duration.ofSeconds(5));
                });
            case "cancel second" ->
                Effect()
                        .none()
                        .thenRun((Records _) -> scheduler.cancel(new Fired("second")))
                        .thenReply(order.replyTo(), after -> after);
            case "passivate" ->
                Effect().none().thenRun((Records _) -> passivation.run()).thenReply(order.replyTo(), after -> after);
            case "forward" -> Effect().none().thenSend(KEY, "other", new Task("forwarded", order.replyTo()));
            default -> recorded;
        };
    }

    private Effect<String, Records> onTask(Task task) {
        return switch (task.text()) {
            case "throw" -> throw new IllegalStateException("Out of paper");
            case "unhandled" -> Effect().unhandled();
            case "unhandled and stop" -> Effect().unhandled().thenStop();
            case "unhandled and unstash" -> Effect().unhandled().thenUnstashAll();
            case "too large" -> Effect().persist("x".repeat(70_000));
            case "bad reply" ->
                Effect().persist("bad reply").thenReply(task.replyTo(), _ -> {
                    throw new IllegalStateException("Out of ink");
                });

            default -> Effect().persist(task.text()).thenReply(task.replyTo(), after -> after);
        };
    }

    @Override
    protected EventHandler<Records, String> eventHandler() {
        return (state, text) -> {
            List<String> all = new ArrayList<>(state.all());
            all.add(text);
            return new Records(List.copyOf(all));
        };
    }

    @Override
    protected Timers<Command> timers(Records state) {
        Timers<Command> none = Timers.none();
        if (state.all().contains("cancel")) {
            return none;
        } else if (state.all().contains("at") && !state.all().contains("at fired")) {
            return none.at("at", Instant.EPOCH.plusSeconds(1), new Fired("at"));
        } else if (state.all().contains("overdue")) {
            return none.at("overdue", Instant.EPOCH.plusSeconds(1), new Fired("overdue"));
        }
        return state.all().contains("every") ? none.every("every", INTERVAL, new Fired("every")) : none;
    }
}
