package org.uitto.tools.operations;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;

/** Consumes streams on the thread of a command, which may block, for example on its output. */
final class BlockingStreams {
    private BlockingStreams() {}

    /** The stream reads one element ahead. If it fails, this throws a {@link java.util.concurrent.CompletionException}. */
    static <T> void forEach(Source<T, ?> source, ActorSystem<?> system, Consumer<T> action) {
        SinkQueueWithCancel<T> queue =
                source.runWith(Sink.<T>queue().addAttributes(Attributes.inputBuffer(1, 1)), system);
        try {
            Supplier<Optional<T>> pull =
                    () -> queue.pull().toCompletableFuture().join();
            for (Optional<T> next = pull.get(); next.isPresent(); next = pull.get()) {
                action.accept(next.get());
            }
        } finally {
            queue.cancel();
        }
    }
}
