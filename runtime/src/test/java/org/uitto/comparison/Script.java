package org.uitto.comparison;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands that one sender sends to one entity. Each carries the part of the entity's program that handles it. */
public record Script(String name, List<Send> sends) {
    /** The number of actors that receive the entity's messages, apart from those of asks. */
    static final int RECIPIENTS = 2;

    private static final int HANDLERS = 8;
    private static final int COMMANDS = 30;
    private static final int MAX_STEPS = 6;

    /** An action of a command handler. The steps of a handler are in the order of these constants. */
    public enum Action {
        /** Calls {@code tell} in the command handler itself. */
        TELL(16),
        THROW(1),
        PERSIST(12),
        /** Persists an event that adds the target to the subscribers in the state, or removes it if it is one. */
        TOGGLE_SUBSCRIPTION(8),
        /** Persists an event for which the event handler throws. */
        PERSIST_INVALID(1),
        UNHANDLED(2),
        THEN_TELL(16),
        THEN_THROW(1),
        THEN_REPLY(20),
        THEN_REPLY_THROW(1);

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }

        Step to(Target target) {
            return new Step(this, target);
        }
    }

    /** The actors to which an action applies, if it needs any. There may be none. */
    public enum Target {
        /** The first reference in the command. */
        REPLY_TO,
        /** The second reference in the command. */
        COPY_TO,
        /** The references in the state. */
        SUBSCRIBERS
    }

    public record Step(Action action, Target target) {
        @Override
        public String toString() {
            return action + ":" + target;
        }
    }

    public record Handler(List<Step> steps) {
        boolean hasAny(Action... actions) {
            return steps.stream().map(Step::action).anyMatch(List.of(actions)::contains);
        }
    }

    /**
     * One command.
     *
     * @param handlers the alternatives, of which the entity's state selects one
     * @param recipients the indexes of the actors in the command; an ask replaces the first one
     */
    record Send(List<Handler> handlers, boolean isAsk, List<Integer> recipients) {
        boolean mayThrow() {
            return handlers.stream()
                    .anyMatch(handler -> handler.hasAny(
                            Action.THROW, Action.PERSIST_INVALID, Action.THEN_THROW, Action.THEN_REPLY_THROW));
        }
    }

    /** Generates a script from the handlers that are {@code allowed}. */
    static Script generate(long seed, Predicate<Handler> allowed) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Handler> program = Stream.generate(() -> handler(random))
                .filter(allowed)
                .limit(HANDLERS)
                .toList();
        return new Script(
                "seed" + seed,
                Stream.generate(() -> send(random, program)).limit(COMMANDS).toList());
    }

    private static Handler handler(RandomGenerator random) {
        List<Action> actions = Stream.of(Action.values())
                .flatMap(action -> Collections.nCopies(action.weight, action).stream())
                .toList();
        List<Target> targets = List.of(Target.REPLY_TO, Target.REPLY_TO, Target.COPY_TO, Target.SUBSCRIBERS);
        return new Handler(Stream.generate(() -> pick(random, actions).to(pick(random, targets)))
                .limit(random.nextInt(MAX_STEPS + 1))
                .sorted(Comparator.comparing(Step::action))
                .toList());
    }

    private static Send send(RandomGenerator random, List<Handler> program) {
        int references = pick(random, List.of(0, 1, 1, 1, 1, 2));
        return new Send(
                List.of(pick(random, program), pick(random, program)),
                references > 0 && random.nextInt(3) == 0,
                random.ints(references, 0, RECIPIENTS).boxed().toList());
    }

    private static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return IntStream.range(0, sends.size())
                .mapToObj(i -> i + ": " + sends.get(i))
                .collect(Collectors.joining("\n", name + "\n", "\n"));
    }
}
