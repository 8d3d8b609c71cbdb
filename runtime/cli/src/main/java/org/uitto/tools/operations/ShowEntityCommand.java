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
@Command(
        name = "entity",
        description = "Prints the state of an entity as JSON, replaces it, or deletes the entity.",
        footer = {
            "%nThe file of --replace is the printed JSON, in UTF-8, and must fit into uitto.proxy.max-command-bytes. An unchanged part keeps its value, whatever its class. You can edit:",
            "- Numbers, booleans, strings, Java enums, byte[], UUID, URI, Currency and the common classes of java.time. A value that is declared as Object gets the class of the one that it replaces, or of all its neighbors.",
            "- Java records and other objects, with all their fields. Only the constructor of a record runs.",
            "- \"@class\", which names a declared or registered class. At the top, it changes the class of the state.",
            "- Collections, maps, arrays, Optional and Option. An existing one keeps its kind, comparator and order of keys. A new one must be declared with an unsorted type of the JDK.",
            "- Elements whose classes JSON does not show, such as an Integer and a Long in one list, only in place or if each keeps a unique string field.",
            "%nA replacement is refused if the state counts as deleted, makes a view throw, takes another entity's unique key, or exceeds a size limit. It is also refused if the type is recovered from its events, or if it would start the first timer of an entity that has only imported events.",
            "%nAfter a replacement, the entity keeps its sequence number, and is offered its stashed commands again. A changed timer starts again. So do all timers of a failed entity whose state is unreadable, or whose skipped events have changed a deadline. After a deletion, stashed commands fail, and stashed durable messages are delivered again."
        })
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
