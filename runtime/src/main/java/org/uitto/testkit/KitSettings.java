package org.uitto.testkit;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * What a {@link ReplicatedTestKit} was told.
 *
 * @param factory makes the behavior anew for each replica, given the system that it runs in
 * @param commandsEach how many commands each client sends
 * @param generator draws what clients send; empty if only the script does
 * @param examination which calls of the handlers are findings
 * @param script what happens first in each run
 * @param ending what happens last
 */
record KitSettings<Command, Event, State>(
        String name,
        Function<ActorSystem<?>, ReplicatedBehavior<Command, Event, State>> factory,
        int nodeCount,
        int clientCount,
        int commandsEach,
        Optional<CommandGenerator<Command>> generator,
        Faults faults,
        Examination examination,
        Optional<Consumer<ScriptedRun<Command>>> script,
        Optional<Consumer<ScriptedRun<Command>>> ending,
        SimulationConfig config) {
    enum Examination {
        FULL,
        /** Event handlers may change the state in place. */
        MUTABLE_STATE_ALLOWED,
        NONE
    }

    boolean examines() {
        return examination != Examination.NONE;
    }

    KitSettings<Command, Event, State> withNodeCount(int count) {
        return new KitSettings<>(
                name,
                factory,
                count,
                clientCount,
                commandsEach,
                generator,
                faults,
                examination,
                script,
                ending,
                config);
    }

    KitSettings<Command, Event, State> withClientCount(int count) {
        return new KitSettings<>(
                name, factory, nodeCount, count, commandsEach, generator, faults, examination, script, ending, config);
    }

    KitSettings<Command, Event, State> withCommands(int countEach, CommandGenerator<Command> drawn) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                countEach,
                Optional.of(drawn),
                faults,
                examination,
                script,
                ending,
                config);
    }

    KitSettings<Command, Event, State> withFaults(Faults wanted) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                wanted,
                examination,
                script,
                ending,
                config);
    }

    KitSettings<Command, Event, State> withScript(Consumer<ScriptedRun<Command>> steps) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                faults,
                examination,
                Optional.of(steps),
                ending,
                config);
    }

    KitSettings<Command, Event, State> withEnding(Consumer<ScriptedRun<Command>> steps) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                faults,
                examination,
                script,
                Optional.of(steps),
                config);
    }

    KitSettings<Command, Event, State> withConfig(SimulationConfig read) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                faults,
                examination,
                script,
                ending,
                read);
    }

    KitSettings<Command, Event, State> with(Examination wanted) {
        return new KitSettings<>(
                name, factory, nodeCount, clientCount, commandsEach, generator, faults, wanted, script, ending, config);
    }

    /** All that {@code seed} draws. */
    RunPlan plan(long seed) {
        if (nodeCount < 3 && faults.furtherNodes() > 0) {
            throw new IllegalStateException("The replicas of " + name + " can't move if it begins on " + nodeCount
                    + " nodes: balancing gives each group three. Say nodes(3) or more, or leave out Kind.MOVE.");
        }
        return RunPlan.drawn(seed, nodeCount, generator.isPresent() ? clientCount : 0, commandsEach, faults);
    }
}
