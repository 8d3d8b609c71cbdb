package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.access.internal.SecurityConfigCheck;
import org.uitto.settings.NodeConfig;
import org.uitto.settings.internal.ConfigFiles;

/**
 * Starts and stops the actor systems of the commands, and turns configuration errors into messages for the operator.
 */
public final class ActorSystems {
    private static final String SYSTEM_NAME = "uitto.system-name";
    private static final String HOST = "pekko.remote.artery.canonical.hostname";
    private static final String PORT = "pekko.remote.artery.canonical.port";
    private static final String BIND_TIMEOUT = "pekko.remote.artery.bind.bind-timeout";
    private static final long TERMINATION_SECONDS = 60;
    private static final long CLIENT_TERMINATION_SECONDS = 5;

    private ActorSystems() {}

    /**
     * Loads {@code file} and its includes over the defaults.
     *
     * @throws SettingsRefused if it cannot be read or parsed
     */
    public static Config load(Path file) {
        return load(file, ActorSystems::withDefaults);
    }

    /** Like {@link #load(Path)}, with {@code resolver} to turn the contents of the file into the settings. */
    static Config load(Path file, UnaryOperator<Config> resolver) {
        if (!Files.isRegularFile(file)) {
            throw new SettingsRefused(file + ": no such file. Specify a file such as config/node-a.conf.");
        }
        try {
            return resolver.apply(parse(file));
        } catch (ConfigException.IO e) {
            throw new SettingsRefused(file + ": cannot read it, or a file that it includes: " + e.getMessage()
                    + ". Includes are resolved relative to the including file.");
        } catch (ConfigException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    private static Config parse(Path file) {
        try {
            return ConfigFiles.parse(file.toFile());
        } catch (ConfigurationException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Resolves {@code own} over {@code command-defaults.conf}, which only uitto-samples has, and the defaults of the libraries. An
     * application's {@code application.conf} describes its node, not a command that runs on the same class path.
     */
    static Config withDefaults(Config own) {
        return withServerDefaults(own.withFallback(ConfigFactory.parseResources("command-defaults.conf")));
    }

    /** Resolves {@code own} over the defaults of the libraries, without reading any {@code application.conf}. */
    public static Config withServerDefaults(Config own) {
        return NodeConfig.complete(
                ConfigFactory.load(own.withFallback(ConfigFactory.parseResources("server-defaults.conf"))));
    }

    /**
     * Starts an actor system that hosts no replica.
     *
     * @throws SettingsRefused if it cannot be started with {@code settings}
     */
    public static ActorSystem<Void> startClient(Config settings) {
        requireProtectedPort(settings);
        ActorSystem<Void> system = start(settings, Behaviors.empty());
        try {
            Raft.get(system);
            JavaAgentTracing.bindIfPresent(system);
            return system;
        } catch (ConfigurationException | ConfigException e) {
            stop(system);
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    /** A command uses Pekko's own provider, so {@code Raft.get} would refuse the port only after it is open. */
    private static void requireProtectedPort(Config settings) {
        try {
            if (settings.getString("pekko.actor.provider").equals("remote")) {
                SecurityConfigCheck.openPort(settings).ifPresent(finding -> {
                    throw new SettingsRefused("This command listens for the nodes' replies, and " + finding.text());
                });
            }
        } catch (ConfigException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Starts an actor system with {@code guardian}.
     *
     * @throws SettingsRefused if it cannot be started with {@code settings}
     */
    public static <T> ActorSystem<T> start(Config settings, Behavior<T> guardian) {
        try {
            String name = settings.getString(SYSTEM_NAME);
            return ActorSystem.create(guardian, name.isEmpty() ? "uitto" : name, settings);
        } catch (RuntimeException e) {
            throw settingsError(settings, e).orElseThrow(() -> e);
        }
    }

    private static Optional<SettingsRefused> settingsError(Config settings, RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return Optional.of(
                        new SettingsRefused(
                                PORT + " (" + settings.getValue(PORT).origin().description() + "): can't listen at "
                                        + settings.getString(HOST) + ":" + settings.getString(PORT) + ": "
                                        + String.valueOf(cause.getMessage()).replaceFirst("^\\[.*] ", "")
                                        + ". Is another process using the port, perhaps this same node? Stop it, or give this node another address in uitto.members of every node."));
            } else if (cause instanceof TimeoutException) {
                return Optional.of(
                        new SettingsRefused(
                                BIND_TIMEOUT + " ("
                                        + settings.getValue(BIND_TIMEOUT)
                                                .origin()
                                                .description() + "): binding the address timed out after "
                                        + settings.getString(BIND_TIMEOUT)
                                        + ", because this machine is very busy. Start the node again, or raise this timeout, for example to 30 s."));
            } else if (cause instanceof ConfigException || cause instanceof ConfigurationException) {
                return Optional.of(new SettingsRefused(String.valueOf(cause.getMessage())));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the system terminated because the JVM was asked to exit, which is the only expected cause. */
    public static boolean wasStopped(ActorSystem<?> system) {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(CoordinatedShutdown.jvmExitReason()::equals)
                .isPresent();
    }

    /** Terminates {@code system}, and waits for up to a minute. */
    public static void stop(ActorSystem<?> system) {
        terminate(system, TERMINATION_SECONDS)
                .ifPresent(failure -> system.log().warn("The actor system did not terminate cleanly", failure));
    }

    /**
     * Terminates a client that has its reply, and waits only briefly: nothing can be lost, and Pekko may wait for
     * refused connections until it times out.
     */
    public static void stopClient(ActorSystem<?> client) {
        terminate(client, CLIENT_TERMINATION_SECONDS)
                .ifPresent(failure -> client.log().debug("The actor system did not terminate cleanly", failure));
    }

    private static Optional<Exception> terminate(ActorSystem<?> system, long seconds) {
        system.terminate();
        try {
            system.getWhenTerminated().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.of(e);
        }
        return Optional.empty();
    }
}
