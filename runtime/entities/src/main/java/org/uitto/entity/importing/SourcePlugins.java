package org.uitto.entity.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import scala.reflect.ClassTag;

/** Look-ups and failure handling that the plugins of the old application share. */
final class SourcePlugins {
    private SourcePlugins() {}

    /** Returns whether {@code path} is a valid path with a value. */
    static boolean isConfigured(Config config, String path) {
        try {
            return config.hasPath(path);
        } catch (ConfigException _) {
            return false;
        }
    }

    /** Returns the string at {@code path}, or an empty one. */
    static String text(Config config, String path) {
        return isConfigured(config, path) ? config.getString(path) : "";
    }

    /**
     * Starts a plugin.
     *
     * @throws ConfigurationException if {@code plugin} is not a plugin of this kind
     */
    static <T> T start(ActorSystem<?> system, String plugin, Class<?> kind, Supplier<T> start) {
        String name = text(system.settings().config(), plugin + ".class");
        if (name.isEmpty()
                || system.dynamicAccess()
                        .getClassFor(name, ClassTag.apply(kind))
                        .isFailure()) {
            throw new ConfigurationException(plugin + ".class: \"" + name + "\" is not a " + kind.getSimpleName()
                    + " on the class path. Name the plugin that the old application used.");
        }
        return start.get();
    }

    /**
     * Distinguishes one unreadable record from a plugin that is unavailable.
     *
     * @param probe a request that reads no record, made only if {@code read} fails
     * @return {@code read}; it fails with a {@link RunFailedException} if the probe fails too
     */
    static <T> Source<T, ?> failingRunIfUnavailable(
            ActorSystem<?> system, String plugin, Source<T, ?> read, Source<?, ?> probe) {
        return read.recoverWithRetries(
                1,
                new PFBuilder<Throwable, Source<T, NotUsed>>()
                        .matchAny(failure -> Source.completionStage(probed(system, plugin, probe, failure))
                                .flatMapConcat(Source::<T>failed))
                        .build());
    }

    private static CompletionStage<Throwable> probed(
            ActorSystem<?> system, String plugin, Source<?, ?> probe, Throwable failure) {
        return CompletionStageConverter.of(system, probe.map(_ -> true).runWith(Sink.ignore(), system))
                .handle((_, again) -> again == null ? failure : unavailable(plugin, failure));
    }

    /** Returns the failure that ends a run because {@code plugin} cannot be read. */
    static RunFailedException unavailable(String plugin, Throwable cause) {
        return new RunFailedException(new IllegalStateException(
                "The import is incomplete: " + plugin + " cannot be read (" + cause
                        + "). Run the import again when it is available; it continues where it stopped.",
                cause));
    }
}
