package org.uitto.comparison;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.TestException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.uitto.comparison.Protocol.Command;
import org.uitto.comparison.Protocol.Event;
import org.uitto.comparison.Protocol.Run;
import org.uitto.comparison.Protocol.State;
import org.uitto.comparison.Script.Action;
import org.uitto.comparison.Script.Step;

/** An entity for Pekko that interprets scripts. {@link Platform} compiles this file again with Uitto's imports. */
public final class ScriptedEntity extends EventSourcedBehavior<Command, Event, State> {
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Scripted");

    /** Starts and addresses these entities. */
    public static final class Access implements Protocol.Sharding {
        @Override
        public void init(ActorSystem<?> system) {
            ClusterSharding.get(system)
                    .init(Entity.of(
                            KEY,
                            entity -> Behaviors.supervise(Behaviors.<Command>setup(
                                            context -> new ScriptedEntity(context, entity.getEntityId())))
                                    .onFailure(SupervisorStrategy.restart().withLoggingEnabled(false))));
        }

        @Override
        public void tell(ActorSystem<?> sender, String id, Command command) {
            ClusterSharding.get(sender).entityRefFor(KEY, id).tell(command);
        }

        @Override
        public CompletionStage<String> ask(
                ActorSystem<?> sender, String id, Function<ActorRef<String>, Command> command, Duration timeout) {
            return ClusterSharding.get(sender)
                    .entityRefFor(KEY, id)
                    .<String>ask(replyTo -> command.apply(replyTo), timeout);
        }
    }

    private final ActorContext<Command> context;

    private ScriptedEntity(ActorContext<Command> context, String id) {
        super(PersistenceId.of(KEY.name(), id));
        this.context = context;
    }

    @Override
    public State emptyState() {
        return new State(0, List.of());
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return Set.of(Protocol.TAG);
    }

    @Override
    public EventHandler<State, Event> eventHandler() {
        return State::apply;
    }

    @Override
    public CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Run.class, this::run)
                .onCommand(
                        Protocol.GetState.class,
                        (state, get) -> Effect().reply(get.replyTo(), describe("state", state)))
                .onCommand(
                        Protocol.Finish.class,
                        finish -> Effect().none().thenRun(() -> tell(finish.recipients(), Protocol.END)))
                .build();
    }

    private Effect<Event, State> run(State state, Run command) {
        List<Step> steps =
                command.handlers().get(state.hash() % command.handlers().size()).steps();
        List<Event> events = new ArrayList<>();
        EffectBuilder<Event, State> effect = Effect().none();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String label = command.number() + "." + i + ":" + step.action();
            List<ActorRef<String>> targets = targets(step, command, state);
            switch (step.action()) {
                case TELL -> tell(targets, describe(label, state));
                case THROW -> fail(label);
                case PERSIST, PERSIST_INVALID, TOGGLE_SUBSCRIPTION -> {
                    events.add(
                            step.action() == Action.TOGGLE_SUBSCRIPTION
                                    ? new Protocol.Toggled(label, targets)
                                    : new Protocol.Changed(label, step.action() == Action.PERSIST));
                    effect = events.size() == 1
                            ? Effect().persist(events.getFirst())
                            : Effect().persist(events);
                }
                case UNHANDLED -> effect = Effect().unhandled();
                case THEN_TELL ->
                    effect = effect.thenRun(
                            (State after) -> tell(targets(step, command, after), describe(label, after)));
                case THEN_THROW -> effect = effect.thenRun(() -> fail(label));
                case THEN_REPLY, THEN_REPLY_THROW -> {
                    if (!targets.isEmpty()) {
                        return effect.thenReply(
                                targets.getFirst(),
                                after -> step.action() == Action.THEN_REPLY ? describe(label, after) : fail(label));
                    }
                }
            }
        }
        return effect;
    }

    private static List<ActorRef<String>> targets(Step step, Run command, State state) {
        return switch (step.target()) {
            case REPLY_TO -> command.references().stream().limit(1).toList();
            case COPY_TO -> command.references().stream().skip(1).toList();
            case SUBSCRIBERS -> state.subscribers();
        };
    }

    private String describe(String label, State state) {
        return label + " " + state + "#" + lastSequenceNumber(context);
    }

    private static void tell(List<ActorRef<String>> recipients, String message) {
        recipients.forEach(recipient -> recipient.tell(message));
    }

    private static String fail(String label) {
        throw new TestException(label);
    }
}
