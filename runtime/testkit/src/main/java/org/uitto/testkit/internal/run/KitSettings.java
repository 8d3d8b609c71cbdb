package org.uitto.testkit.internal.run;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.CommandGenerator;
import org.uitto.testkit.Faults;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.internal.world.SimulationConfig;

/**
 * The settings of a {@link ReplicatedTestKit}.
 *
 * @param factory creates the behavior for each replica, given its actor system
 * @param commandsEach the number of commands that each client sends
 * @param generator generates the clients' commands; empty if only the script sends any
 * @param checks the checks of the handlers
 * @param script runs first in each run
 * @param ending runs last in each run
 */
public record KitSettings<Command, Event, State>(
        String name,
        Function<ActorSystem<?>, ReplicatedBehavior<Command, Event, State>> factory,
        int nodeCount,
        int clientCount,
        int commandsEach,
        Optional<CommandGenerator<Command>> generator,
        Faults faults,
        HandlerChecks checks,
        Optional<Consumer<ScriptedRun<Command>>> script,
        Optional<Consumer<ScriptedRun<Command>>> ending,
        SimulationConfig config) {
    public enum HandlerChecks {
        FULL,
        /** Event handlers may change the state in place. */
        MUTABLE_STATE_ALLOWED,
        NONE
    }

    public boolean checksHandlers() {
        return checks != HandlerChecks.NONE;
    }

    public KitSettings<Command, Event, State> withNodeCount(int count) {
        return new KitSettings<>(
                name, factory, count, clientCount, commandsEach, generator, faults, checks, script, ending, config);
    }

    public KitSettings<Command, Event, State> withClientCount(int count) {
        return new KitSettings<>(
                name, factory, nodeCount, count, commandsEach, generator, faults, checks, script, ending, config);
    }

    public KitSettings<Command, Event, State> withCommands(int countEach, CommandGenerator<Command> newGenerator) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                countEach,
                Optional.of(newGenerator),
                faults,
                checks,
                script,
                ending,
                config);
    }

    public KitSettings<Command, Event, State> withFaults(Faults value) {
        return new KitSettings<>(
                name, factory, nodeCount, clientCount, commandsEach, generator, value, checks, script, ending, config);
    }

    public KitSettings<Command, Event, State> withScript(Consumer<ScriptedRun<Command>> steps) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                faults,
                checks,
                Optional.of(steps),
                ending,
                config);
    }

    public KitSettings<Command, Event, State> withEnding(Consumer<ScriptedRun<Command>> steps) {
        return new KitSettings<>(
                name,
                factory,
                nodeCount,
                clientCount,
                commandsEach,
                generator,
                faults,
                checks,
                script,
                Optional.of(steps),
                config);
    }

    public KitSettings<Command, Event, State> withConfig(SimulationConfig read) {
        return new KitSettings<>(
                name, factory, nodeCount, clientCount, commandsEach, generator, faults, checks, script, ending, read);
    }

    public KitSettings<Command, Event, State> with(HandlerChecks value) {
        return new KitSettings<>(
                name, factory, nodeCount, clientCount, commandsEach, generator, faults, value, script, ending, config);
    }
}
