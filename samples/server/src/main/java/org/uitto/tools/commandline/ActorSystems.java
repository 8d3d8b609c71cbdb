package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;

/** Actor systems of the samples: made from an operator's file, or refused with words for the operator. */
public final class ActorSystems {
    private static final String SYSTEM_NAME = "uitto.system-name";
    private static final String NODE = "uitto.node";
    private static final String HOST = "pekko.remote.artery.canonical.hostname";
    private static final String PORT = "pekko.remote.artery.canonical.port";
    private static final String BIND_TIMEOUT = "pekko.remote.artery.bind.bind-timeout";
    private static final long TERMINATION_SECONDS = 60;
    private static final long LEAVE_SECONDS = 5;

    private ActorSystems() {}

    /**
     * What is in {@code file} and what it includes, over what belongs to the samples' own code.
     *
     * @throws SettingsRefused if it can't be read
     */
    public static Config load(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new SettingsRefused(file + ": there is no such file. Name a file such as config/node-a.conf.");
        }
        FileEncoding.problem(file).ifPresent(problem -> {
            throw new SettingsRefused(problem);
        });
        try {
            // Absolute, so that what it includes is looked for beside it.
            Config own = ConfigFactory.parseFile(
                    file.toAbsolutePath().toFile(),
                    ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(FileEncoding.checkingIncluder()));
            return withDefaults(own);
        } catch (ConfigException.IO e) {
            throw new SettingsRefused(file + ": it, or a file that it includes, can't be read: " + e.getMessage()
                    + ". Included files are looked for beside the one that includes them.");
        } catch (ConfigException e) {
            throw new SettingsRefused(FileEncoding.problem(e).orElse(String.valueOf(e.getMessage())));
        }
    }

    /** Resolves {@code own} over the defaults of the samples and of the libraries. */
    static Config withDefaults(Config own) {
        return withServerDefaults(own.withFallback(ConfigFactory.parseResources("application.conf")));
    }

    /** Resolves {@code own} over the defaults of the libraries, without reading any {@code application.conf}. */
    public static Config withServerDefaults(Config own) {
        return ConfigFactory.load(own.withFallback(ConfigFactory.parseResources("server-defaults.conf")));
    }

    /**
     * An actor system that hosts no replica.
     *
     * @throws SettingsRefused if it can't be started with {@code settings}
     */
    public static ActorSystem<Void> startClient(Config settings) {
        if (!settings.getString(NODE).isEmpty()) {
            throw new SettingsRefused(
                    NODE + " (" + settings.getValue(NODE).origin().description()
                            + "): a client hosts no replica. Use a file without it, such as config/client.conf.");
        }
        ActorSystem<Void> system = start(settings, Behaviors.empty());
        try {
            Raft.get(system);
            AgentTraces.begin(system);
            return system;
        } catch (ConfigurationException | ConfigException e) {
            stop(system);
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    /**
     * An actor system with {@code guardian}.
     *
     * @throws SettingsRefused if it can't be started with {@code settings}
     */
    public static <T> ActorSystem<T> start(Config settings, Behavior<T> guardian) {
        try {
            String name = settings.getString(SYSTEM_NAME);
            return ActorSystem.create(guardian, name.isEmpty() ? "uitto" : name, settings);
        } catch (RuntimeException e) {
            throw refusal(settings, e).orElseThrow(() -> e);
        }
    }

    private static Optional<SettingsRefused> refusal(Config settings, RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return Optional.of(new SettingsRefused(PORT + " ("
                        + settings.getValue(PORT).origin().description() + "): can't listen at "
                        + settings.getString(HOST) + ":" + settings.getString(PORT) + ": "
                        + String.valueOf(cause.getMessage()).replaceFirst("^\\[.*] ", "")
                        + ". Is another process there, perhaps this very node? End it, or give this node another"
                        + " address here and in uitto.members of every node."));
            } else if (cause instanceof TimeoutException) {
                return Optional.of(new SettingsRefused(BIND_TIMEOUT + " ("
                        + settings.getValue(BIND_TIMEOUT).origin().description()
                        + "): the address was not taken within "
                        + settings.getString(BIND_TIMEOUT) + ", for this machine is very busy. Start the node again, or"
                        + " set this longer, such as 30 s."));
            } else if (cause instanceof ConfigException || cause instanceof ConfigurationException) {
                return Optional.of(new SettingsRefused(String.valueOf(cause.getMessage())));
            }
        }
        return Optional.empty();
    }

    /** Whether this process was asked to end: nothing in it ends the actors before. */
    public static boolean wasStopped(ActorSystem<?> system) {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .filter(CoordinatedShutdown.jvmExitReason()::equals)
                .isPresent();
    }

    /** Ends {@code system} and waits for that, for a while. */
    public static void stop(ActorSystem<?> system) {
        end(system, TERMINATION_SECONDS)
                .ifPresent(failure -> system.log().warn("The actor system did not end properly", failure));
    }

    /**
     * Ends a client that has its answer, so that nothing is lost if it does not end in good order: Pekko may wait in vain for
     * connections that were refused.
     */
    public static void leave(ActorSystem<?> client) {
        end(client, LEAVE_SECONDS)
                .ifPresent(failure -> client.log().debug("The actor system did not end properly", failure));
    }

    private static Optional<Exception> end(ActorSystem<?> system, long seconds) {
        system.terminate();
        try {
            system.getWhenTerminated().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.of(e);
        }
        return Optional.empty();
    }
}
