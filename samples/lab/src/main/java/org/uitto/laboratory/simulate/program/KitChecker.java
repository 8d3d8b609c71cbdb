package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.requireEqual;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.laboratory.simulate.program.Program.Style;
import org.uitto.laboratory.simulate.program.ReferenceModel.Message;
import org.uitto.laboratory.simulate.program.ReferenceModel.Outcome;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.SentMessage;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.World;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

/** Runs generated commands in the unit test kits, and compares their events, messages and replies with the {@link ReferenceModel}. */
final class KitChecker {
    private static final int COMMAND_COUNT = 20;
    private static final String ENTITY_ID = "kit";

    private final Program program;
    private final World world;
    private final ActorSystem<?> system;
    private final SeededRandom random;
    private final CommandGenerator generator;
    private final List<View> replies = new ArrayList<>();
    private final ActorRef<StatusReply<View>> replyTo;
    private final Cart cart;

    KitChecker(Program program, World world, ActorSystem<?> system) {
        this.program = program;
        this.world = world;
        this.system = system;
        this.random = world.random("kits");
        this.generator = new CommandGenerator(program, random);
        this.replyTo = ProgramWorkload.observer(system, "kit-replies", replies::add);
        this.cart = new Cart(program, Release.of(system), ENTITY_ID, replyTo, () -> false, null);
    }

    /** Checks the kit behind {@code EventSourcedBehaviorTestKit} and {@code DurableStateBehaviorTestKit}, with restarts and the stash. */
    void checkEntityKit() {
        var kit =
                EventSourcedBehaviorTestKit.<Command, Object, State>create(system, CartBehaviors.withoutContext(cart));
        ReferenceModel model = new ReferenceModel(program, ENTITY_ID);
        Deque<Action> stash = new ArrayDeque<>();
        for (int i = 0; i < COMMAND_COUNT; i++) {
            boolean isPaused = model.stashes(Kind.ADD);
            Action action =
                    isPaused && (!stash.isEmpty() || random.chance(0.2)) ? generator.next(Kind.RESUME, 0) : next();
            List<Outcome> expected = new ArrayList<>();
            if (model.stashes(action.kind())) {
                stash.add(action);
            } else {
                expected.add(model.handle(action));
                while (!stash.isEmpty()) {
                    expected.add(model.handle(stash.remove()));
                }
            }
            if (!isPaused && random.chance(0.2)) {
                kit.restart();
            }
            var result = kit.runCommand(cart.release().fullCommand(action, replyTo));
            world.runFor(Duration.ZERO);
            compare("EventSourcedBehaviorTestKit", action, expected, result.events(), result.sent());
            for (CartView each : CartView.of(program, cart.release())) {
                View state = model.view(action);
                requireEqual(
                        "The rows of EventSourcedBehaviorTestKit are wrong",
                        Set.copyOf(state.sum() == 0 ? List.of() : each.rowsOf(ENTITY_ID, state.sum(), state.items())),
                        Set.copyOf(kit.getRows(each.view, ENTITY_ID).stream()
                                .map(ViewChecker::rowOf)
                                .toList()),
                        action);
            }
        }
    }

    /** Checks {@code ReplicatedBehaviorTestKit}, which has neither a stash nor sequence numbers. */
    void checkHandlerKit() {
        if (program.style() != Style.REPLICATED) {
            return;
        }
        var kit = ReplicatedBehaviorTestKit.of(CartBehaviors.withoutContext(cart), system);
        ReferenceModel model = new ReferenceModel(program, ENTITY_ID);
        State state = kit.emptyState();
        for (int i = 0; i < COMMAND_COUNT; i++) {
            Action action = next();
            if (action.kind() != Kind.PAUSE) {
                Command command = cart.release().fullCommand(action, replyTo);
                List<SentMessage> sent = kit.sentBy(state, command);
                var result = kit.handle(state, command);
                state = result.state();
                replies.add((View) ((StatusReply<?>) result.reply()).getValue());
                compare("ReplicatedBehaviorTestKit", action, List.of(model.handle(action)), result.events(), sent);
            }
        }
    }

    /** Returns a command that persists at once. */
    private Action next() {
        Action action = generator.next(0);
        return ReferenceModel.persists(action.kind()) && action.kind() != Kind.DEFER ? action : next();
    }

    private void compare(String kit, Action action, List<Outcome> expected, List<?> events, List<SentMessage> sent) {
        requireEqual(
                "The events of " + kit + " are wrong",
                expected.stream()
                        .flatMap(outcome -> outcome.events().stream())
                        .map(ReferenceModel.Event::entry)
                        .toList(),
                events.stream().map(HistoryChecker::entryOf).toList(),
                action);
        requireEqual(
                "The messages of " + kit + " are wrong",
                expected.stream().flatMap(outcome -> outcome.message().stream()).toList(),
                sent.stream().map(KitChecker::messageOf).toList(),
                action);
        requireEqual(
                "The replies of " + kit + " are wrong",
                expected.stream().map(Outcome::reply).toList(),
                replies,
                action);
        replies.clear();
    }

    private static Message messageOf(SentMessage sent) {
        Action action = ((Command) sent.message()).action();
        return new Message(action.peer(), sent.entityId(), action.kind(), action.id(), Values.digestOf(action.items()));
    }
}
