package org.uitto.samples;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.EnvironmentSettings;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** A cluster client that lives for the duration of one CLI command. */
final class ClusterAsk implements AutoCloseable {
    static final String CONFIG = "The client's settings, such as config/client.conf." + EnvironmentSettings.DEFAULT;
    static final String TIMEOUT = "How long to wait for the reply. Default: ${DEFAULT-VALUE} s.";

    /**
     * Added to the ask timeout, so that a command that no leader accepts in time fails with that reason instead of an
     * unknown outcome. The proxy reports it at its own timeout, or somewhat later on a busy machine.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final ActorSystem<Void> system;
    private final Duration timeout;

    private ClusterAsk(ActorSystem<Void> system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
    }

    /**
     * Starts a client of the cluster that {@code file} describes, or that the environment describes if {@code file} is
     * null.
     *
     * @param seconds the reply timeout
     * @throws ParameterException if the timeout is out of range
     * @throws org.uitto.tools.commandline.SettingsRefused if the file is not a valid client configuration
     */
    static ClusterAsk open(CommandSpec spec, @Nullable Path file, double seconds) {
        if (!(seconds >= 0.001 && seconds <= 1_000_000)) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout: " + seconds + " must be 0.001 or more seconds.");
        }
        Duration timeout = Duration.ofMillis((long) (seconds * 1000));
        Config settings = ConfigFactory.parseMap(Map.of("uitto.proxy.give-up-after", timeout), "--timeout")
                .withFallback(EnvironmentSettings.ofClient(spec, file));
        return new ClusterAsk(ActorSystems.startClient(settings), timeout);
    }

    /**
     * Sends a command to the replicated actor {@code name} and waits for the reply.
     *
     * @throws CompletionException with the {@link ReplicationException} that the command failed with
     */
    <C, R> R ask(Class<C> commands, String name, Function<ActorRef<R>, C> command) {
        ActorRef<C> actor = Raft.get(system).ref(commands, name);
        try {
            return AskPattern.<C, R>ask(actor, command::apply, timeout.plus(GRACE), system.scheduler())
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new ReplicationException.UnknownOutcome("No reply within " + timeout.toMillis() + " ms");
            }
            throw e;
        }
    }

    @Override
    public void close() {
        ActorSystems.stopClient(system);
    }
}
