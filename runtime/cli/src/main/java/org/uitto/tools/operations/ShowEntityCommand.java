package org.uitto.tools.operations;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityInspection;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code entity}: prints the state or the events of an entity. */
@Command(name = "entity", description = "Prints the state of an entity as JSON.")
public final class ShowEntityCommand extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    private String type = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the entity.")
    private String id = "";

    @Option(names = "--events", description = "Print its retained events instead, one per line.")
    private boolean events;

    @Override
    public Integer call() {
        return cluster.withEntityType(type, this::fail, (system, key) -> {
            EntityInspection inspection = EntityInspection.of(system, key);
            Source<String, NotUsed> lines = events
                    ? inspection.events(id)
                    : Source.completionStage(inspection.state(id))
                            .mapConcat(state -> state.stream().toList());
            SinkQueueWithCancel<String> queue = lines.runWith(Sink.queue(), system);
            try {
                return print(queue)
                        ? ExitCode.OK
                        : fail(type + " \"" + id + (events ? "\" has no events." : "\" does not exist."));
            } catch (CompletionException e) {
                return fail(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        });
    }

    /** Prints on this thread, because the output may block or be closed. Returns whether there was a line. */
    private boolean print(SinkQueueWithCancel<String> lines) {
        for (boolean hasPrinted = false; ; hasPrinted = true) {
            Optional<String> line = lines.pull().toCompletableFuture().join();
            if (line.isEmpty()) {
                return hasPrinted;
            }
            out().println(LineEscaper.ofData(line.get()));
            LinePrinter.checkOpen(out());
        }
    }

    private int fail(String reason) {
        printError(reason);
        return ExitCode.FAILED;
    }
}
