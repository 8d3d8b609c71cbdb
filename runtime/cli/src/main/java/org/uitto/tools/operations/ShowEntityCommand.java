package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.internal.rebuild.FailedEntityException;
import org.uitto.entity.internal.rebuild.RebuildCommand.RepairReply;
import org.uitto.text.internal.Utf8Text;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code entity}: prints the state or the events of an entity, or repairs it. */
@Command(name = "entity", description = "Prints the state of an entity as JSON, replaces it, or deletes the entity.")
public final class ShowEntityCommand extends ClusterCommand {
    private static final int MAX_FILE_BYTES = 4_000_000;

    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    private String type = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the entity.")
    private String id = "";

    @Option(names = "--events", description = "Print its retained events instead, one per line.")
    private boolean events;

    @Option(
            names = "--replace",
            paramLabel = "FILE",
            description =
                    "Preview replacing its state with the JSON in this file. A later rebuild replaces the repair.")
    private @Nullable Path replacement;

    @Option(names = "--delete", description = "Preview deleting it. Its events are kept.")
    private boolean delete;

    @Option(
            names = "--yes",
            paramLabel = "CODE",
            description = "Commit the change whose preview printed this code, unless the entity has changed since.")
    private @Nullable String code;

    @Override
    public Integer call() {
        if ((events ? 1 : 0) + (delete ? 1 : 0) + (replacement == null ? 0 : 1) > 1) {
            throw invalid("Give only one of --events, --replace and --delete.");
        } else if (delete || replacement != null) {
            Optional<String> json = Optional.ofNullable(replacement).map(this::readJson);
            return cluster.withEntityType(
                    type, this::fail, (system, key) -> repair(EntityInspection.of(system, key), json));
        } else if (code != null) {
            throw invalid("--yes needs --replace or --delete.");
        }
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
                if (e.getCause() instanceof FailedEntityException failed) {
                    failed.lastGoodState().ifPresent(state -> out().println(LineEscaper.ofData(state)));
                    printError(String.valueOf(failed.getMessage()));
                    return fail((failed.lastGoodState().isPresent()
                                    ? "The output is its last good state."
                                    : "It has no earlier state that can be shown.")
                            + " Deploy code that can read it and apply its events, or use --replace or --delete.");
                }
                return fail(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        });
    }

    private String readJson(Path file) {
        try (InputStream input = Files.newInputStream(file)) {
            byte[] bytes = input.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw invalid(file + " exceeds " + MAX_FILE_BYTES + " bytes. Correct this entity with a command.");
            }
            return Utf8Text.decode(file, bytes);
        } catch (CharConversionException e) {
            throw invalid(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw invalid("Cannot read " + file + ": " + (Files.exists(file) ? e.toString() : "no such file."));
        }
    }

    private ParameterException invalid(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }

    private int repair(EntityInspection inspection, Optional<String> json) {
        RepairReply reply;
        try {
            reply = inspection
                    .repairs()
                    .repair(id, json, Optional.ofNullable(code))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IllegalStateException refusal) {
                return fail(refusal.getMessage() + ". Nothing was changed.");
            } else if (code != null && e.getCause() instanceof TimeoutException) {
                printError("The leader has not replied. Print the entity to see whether it was changed.");
                return ExitCode.UNKNOWN;
            }
            throw e;
        }
        printJson(() -> jsonObject()
                .put("type", type)
                .put("id", id)
                .put("result", code == null ? "planned" : "done")
                .putPOJO("difference", reply.difference())
                .put("error", reply.text())
                .put("code", reply.code()));
        if (code != null) {
            printText(type + " \"" + id + (delete ? "\" is deleted." : "\" is repaired."));
            return ExitCode.OK;
        }
        (reply.difference().isEmpty() ? List.of("No value differs.") : reply.difference()).forEach(this::printText);
        if (!reply.text().isEmpty()) {
            printText(type + " " + reply.text());
            printText("The events since its last good state will not be applied.");
        }
        printText(
                delete
                        ? "Its events are kept; \"erase\" removes them."
                        : "Projections receive no event, and a later rebuild replaces the repair.");
        printText("Nothing was changed. To commit, run this command again with --yes " + reply.code());
        return ExitCode.OK;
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
