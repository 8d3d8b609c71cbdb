package org.uitto.tools.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.entity.EntityTypeKey;
import org.uitto.log.GroupId;
import org.uitto.node.internal.Remoting;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that all operator commands share: which cluster to contact, and the timeout for a node's reply. */
final class ClusterOptions {
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(2);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration of a node or a client, such as your application.conf."
                    + EnvironmentSettings.DEFAULT)
    private @Nullable Path config;

    @Option(
            names = "--timeout",
            defaultValue = "5",
            paramLabel = "SECONDS",
            description = "The timeout for a node's reply. Default: ${DEFAULT-VALUE} s.")
    private double timeoutSeconds = 5;

    /** Returns the value of {@code --config}. */
    Optional<Path> configFile() {
        return Optional.ofNullable(config);
    }

    /** Returns the timeout for a node's reply. */
    Duration timeout() {
        return seconds("--timeout", timeoutSeconds);
    }

    /** Validates the value of {@code option}, in seconds, and returns it as a duration. */
    Duration seconds(String option, double value) {
        if (!(value >= 0.001 && value <= 1_000_000)) {
            throw new ParameterException(spec.commandLine(), option + ": " + value + " must be 0.001 or more seconds.");
        }
        return Duration.ofMillis((long) (value * 1000));
    }

    /** Runs {@code task} with a temporary client actor system, and returns its result. */
    <T> T withClient(Function<Raft, T> task) {
        return withSystem(system -> task.apply(Raft.get(system)));
    }

    /** Like {@link #withClient}, for a task that needs the actor system. */
    <T> T withSystem(Function<ActorSystem<?>, T> task) {
        timeout();
        ActorSystem<Void> system = ActorSystems.startClient(EnvironmentSettings.ofClient(spec, config));
        try {
            // Otherwise the task would report nodes that do not reply. If they are too slow for this, it still sends
            // them nothing.
            Remoting remoting = Raft.get(system).environment().remoting();
            remoting.awaitAdmission(Collections.min(List.of(timeout(), ADMISSION_TIMEOUT)));
            requireAdmitted(remoting);
            T result = task.apply(system);
            requireAdmitted(remoting);
            return result;
        } finally {
            ActorSystems.stopClient(system);
        }
    }

    private static void requireAdmitted(Remoting remoting) {
        remoting.refusal().ifPresent(reason -> {
            throw new SettingsRefused(reason);
        });
    }

    /** Like {@link #withSystem}, for a task on an entity type. If the cluster has no such type, passes the message to {@code ifMissing} instead. */
    int withEntityType(
            String type, ToIntFunction<String> ifMissing, BiFunction<ActorSystem<?>, EntityTypeKey<?>, Integer> task) {
        return withEntityType(type, ifMissing, _ -> {}, task);
    }

    /** Explains why a type cannot be read: the cluster lacks it, or no node runs it. */
    static Optional<String> refusal(ClusterView view, EntityTypeKey<?> key) {
        GroupId first = new GroupId(key.group());
        if (view.sharedTypes().isUnserved(first)) {
            return Optional.of("No responding node runs entity type " + key.name() + ", whose data in "
                    + view.groupOf(first) + " is kept. See \"status\".");
        }
        return view.notFoundMessage(key);
    }

    /** Also passes the status of the cluster to {@code onView}, before the task. */
    int withEntityType(
            String type,
            ToIntFunction<String> ifMissing,
            Consumer<ClusterView> onView,
            BiFunction<ActorSystem<?>, EntityTypeKey<?>, Integer> task) {
        try {
            EntityTypeKey<Object> key = EntityTypeKey.create(Object.class, type);
            return withSystem(system -> {
                ClusterView view = ClusterView.query(Raft.get(system), timeout());
                onView.accept(view);
                return refusal(view, key).map(ifMissing::applyAsInt).orElseGet(() -> task.apply(system, key));
            });
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
