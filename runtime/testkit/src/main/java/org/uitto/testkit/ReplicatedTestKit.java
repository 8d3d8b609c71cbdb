package org.uitto.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.run.KitSettings;
import org.uitto.testkit.internal.run.KitSettings.HandlerChecks;
import org.uitto.testkit.internal.run.TestKitRunner;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.SimulationFailure;

/**
 * Tests a replicated actor in a deterministic simulation of a cluster. The actors, Raft and serialization are real;
 * time is virtual, and the network, disks and clocks are simulated and fail as the seed determines. Needs no test
 * framework.
 * <pre>{@code
 * ReplicatedTestKit.of("counter", Counter::new)
 *         .nodes(3)
 *         .clients(4)
 *         .commands((random, replyTo) -> random.chance(0.7)
 *                 ? new Counter.Add(random.between(-9, 9), replyTo.narrow())
 *                 : new Counter.Get(replyTo.narrow()))
 *         .faults(Faults.random())
 *         .seeds(1, 200)
 *         .check(Models.sequential());
 * }</pre>
 *
 * <p>Each seed is one run. Clients send commands while faults are injected; then all faults are healed, the replicas
 * must converge, every client must get a reply, and the history of all commands must be linearizable.
 * Commands must keep their order, run at most once, and not be lost silently. Every handler
 * call is checked too: it must not mutate a state, must be deterministic for an event, and must have no side effects
 * before the commit. A failing run is shrunk, and reported as a {@link TestKitFailure} with the cause and a sequence
 * diagram.
 *
 * <p>Instances are immutable; each method returns a new kit. Serialization is configured by {@code uitto.kryo} and
 * {@code pekko.actor} in {@code application.conf} on the class path; nothing else in that file is read.
 *
 * <p>Simulated nodes have short timeouts and small limits of their own; a command without a reply fails after 2 s. Their clocks start in
 * 1970, so give a behavior with deadlines a {@code Clock} that is fixed at that time. A run whose handlers read the real clock or use
 * random numbers cannot be replayed.
 */
public final class ReplicatedTestKit<Command, Event, State> {
    private static final List<String> SERIALIZATION = List.of(
            "uitto.kryo",
            "uitto.entities.shared-log",
            "uitto.entities.shared-log-by-type",
            "pekko.cluster.sharding",
            "pekko.persistence.typed.stash-capacity",
            "pekko.actor.serializers",
            "pekko.actor.serialization-bindings",
            "pekko.actor.serialization-identifiers");

    private final KitSettings<Command, Event, State> settings;
    private final long firstSeed;
    private final long lastSeed;
    private final @Nullable Path diagrams;

    private ReplicatedTestKit(
            KitSettings<Command, Event, State> settings, long firstSeed, long lastSeed, @Nullable Path diagrams) {
        this.settings = settings;
        this.firstSeed = firstSeed;
        this.lastSeed = lastSeed;
        this.diagrams = diagrams;
    }

    /**
     * Creates a kit for a replicated actor, with three nodes, no faults, and the seeds 1 to 100.
     *
     * @param name the actor's name in messages
     * @param factory creates a new behavior for each replica
     */
    public static <Command, Event, State> ReplicatedTestKit<Command, Event, State> of(
            String name, Supplier<? extends ReplicatedBehavior<Command, Event, State>> factory) {
        return in(name, _ -> factory.get());
    }

    /**
     * Like {@link #of}, for a behavior that needs its actor system, such as that of {@code Entity.hostBehavior}. For entities, wrap each
     * command in a {@code ShardingEnvelope}, and give {@code Models.sequential} a function that returns its {@code entityId()}.
     *
     * @param factory creates a new behavior for each replica
     */
    public static <Command, Event, State> ReplicatedTestKit<Command, Event, State> in(
            String name, Function<ActorSystem<?>, ? extends ReplicatedBehavior<Command, Event, State>> factory) {
        KitSettings<Command, Event, State> settings = new KitSettings<>(
                name,
                factory::apply,
                3,
                3,
                20,
                Optional.empty(),
                Faults.none(),
                HandlerChecks.FULL,
                Optional.empty(),
                Optional.empty(),
                SimulationConfig.of(serialization()));
        return new ReplicatedTestKit<>(settings, 1, 100, null);
    }

    /**
     * Returns the serialization settings of {@code application.conf} on the class path, and a name for the release, which simulated nodes cannot derive.
     *
     * @hidden
     */
    @InternalApi
    public static Config serialization() {
        Config application = ConfigFactory.parseResources(ReplicatedTestKit.class.getClassLoader(), "application.conf")
                .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        Config kept = ConfigFactory.parseString("uitto.release = simulated");
        for (String path : SERIALIZATION) {
            if (application.hasPath(path)) {
                kept = kept.withValue(path, application.getValue(path));
            }
        }
        return kept;
    }

    private ReplicatedTestKit<Command, Event, State> with(KitSettings<Command, Event, State> changed) {
        return new ReplicatedTestKit<>(changed, firstSeed, lastSeed, diagrams);
    }

    /** Sets the number of nodes, from 1 to 7. */
    public ReplicatedTestKit<Command, Event, State> nodes(int count) {
        requireRange("nodes", count, 1, 7);
        return with(settings.withNodeCount(count));
    }

    /** Sets the number of clients, from 1 to 50. Each runs on its own machine. */
    public ReplicatedTestKit<Command, Event, State> clients(int count) {
        requireRange("clients", count, 1, 50);
        return with(settings.withClientCount(count));
    }

    /** Sets the generator of the clients' commands. Each client sends 20 per run; most mix tells and asks, several at a time. */
    public ReplicatedTestKit<Command, Event, State> commands(CommandGenerator<Command> generator) {
        return commands(20, generator);
    }

    /**
     * Sets the generator of the clients' commands, and their number per client, which is at least 3. The last two are
     * sent after all faults are healed.
     */
    public ReplicatedTestKit<Command, Event, State> commands(int countEach, CommandGenerator<Command> generator) {
        requireRange("commands", countEach, 3, 10_000);
        return with(settings.withCommands(countEach, generator));
    }

    /** Sets the faults to inject. */
    public ReplicatedTestKit<Command, Event, State> faults(Faults faults) {
        return with(settings.withFaults(faults));
    }

    /** Sets a script that runs at the start of each run, before the kit waits for the generated commands. */
    public ReplicatedTestKit<Command, Event, State> script(Consumer<ScriptedRun<Command>> script) {
        return with(settings.withScript(script));
    }

    /**
     * Sets a script that runs at the end of each run, after all faults are healed and all generated commands have
     * completed. Use it for final assertions, such as that no timer is overdue.
     */
    public ReplicatedTestKit<Command, Event, State> afterwards(Consumer<ScriptedRun<Command>> script) {
        return with(settings.withEnding(script));
    }

    /** Sets the range of seeds, inclusive. */
    public ReplicatedTestKit<Command, Event, State> seeds(long first, long last) {
        if (last < first) {
            throw new IllegalArgumentException(
                    "Invalid seed range " + first + " to " + last + ": the last seed must not be less than the first");
        }
        return new ReplicatedTestKit<>(settings, first, last, diagrams);
    }

    /**
     * Adds configuration of the simulated actor systems that overrides {@code application.conf}, typically the
     * bindings of classes that only the test uses.
     */
    public ReplicatedTestKit<Command, Event, State> config(Config config) {
        return with(settings.withConfig(SimulationConfig.of(config.withFallback(serialization()))));
    }

    /**
     * Disables the checks of handler calls. Only the clients' history and the convergence of the replicas are checked.
     */
    public ReplicatedTestKit<Command, Event, State> withoutExamination() {
        return with(settings.with(HandlerChecks.NONE));
    }

    /**
     * Accepts event handlers that change the state in place. They give correct results, but a node has to copy the state for each
     * command, so the kit reports them unless this is called. All other checks remain.
     */
    public ReplicatedTestKit<Command, Event, State> allowingMutableState() {
        return with(settings.with(HandlerChecks.MUTABLE_STATE_ALLOWED));
    }

    /** Writes the sequence diagrams of a failure to {@code folder}, as {@code <name>-<seed>.txt} and {@code .svg}. */
    public ReplicatedTestKit<Command, Event, State> diagramsIn(Path folder) {
        return new ReplicatedTestKit<>(settings, firstSeed, lastSeed, folder);
    }

    /**
     * Runs all seeds sequentially on the calling thread, and prints a summary line on success. The simulated nodes log
     * nothing. {@code -Duitto.simulation.log=true} changes that.
     *
     * @param semantics the model that the clients' history must match
     * @throws TestKitFailure for the first failing seed, after shrinking its run
     */
    public TestKitReport check(SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, diagrams).check(firstSeed, lastSeed, semantics);
    }

    /**
     * Replays one seed or a shrunk run exactly. The whole cluster runs on the calling thread in virtual time, so a
     * breakpoint in a handler stops everything and nothing times out.
     *
     * <p>Another version of Uitto or Pekko can give a seed another run. So can the id of the test's thread, if a node has more than four
     * groups; start the test in the same way and with the same JDK then.
     *
     * @param token a seed, or the result of {@link TestKitFailure#token}
     * @return the sequence diagram of the run, if it passes
     * @throws TestKitFailure if it fails
     */
    public Story replay(String token, SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, diagrams).replay(token, semantics);
    }

    /**
     * Runs one seed for the laboratory's search.
     *
     * @throws SimulationFailure if it fails
     * @hidden
     */
    @InternalApi
    public RunReport report(long seed, SequentialSemantics<Command> semantics) {
        return new TestKitRunner<>(settings, null).report(seed, semantics);
    }

    private static void requireRange(String what, int count, int min, int max) {
        if (count < min || count > max) {
            throw new IllegalArgumentException(
                    "The number of " + what + " must be from " + min + " to " + max + ", not " + count);
        }
    }
}
