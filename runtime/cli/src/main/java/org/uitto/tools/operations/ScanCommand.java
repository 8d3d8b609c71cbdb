package org.uitto.tools.operations;

import java.util.StringJoiner;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.LinePrinter;
import org.uitto.tools.terminal.ProgressBar;
import org.uitto.tools.terminal.Terminal;
import picocli.CommandLine.Parameters;

/** A command for operators that reads a whole entity type, and prints it page by page. It succeeds only if its output is complete. */
abstract class ScanCommand extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    String type = "";

    /** The cluster at the start of the command. */
    @Nullable
    ClusterView status;

    private long lineCount;
    private long omissionCount;

    /** Returns the output. Its lines are JSON, or text that {@link LineEscaper#ofData} leaves unchanged. */
    abstract Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key);

    /** Returns what it reads, for messages. */
    String subject() {
        return type;
    }

    /** Refuses the command line unless a condition holds. */
    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    @Override
    public final Integer call() {
        return cluster.withEntityType(type, this::fail, view -> status = view, (system, key) -> {
            try {
                EntityInspection.exportOf(system, key)
                        .login()
                        .toCompletableFuture()
                        .join();
                print(pages(system, key), system);
            } catch (CompletionException e) {
                return fail("Cannot read " + subject()
                        + (lineCount == 0 ? "" : " completely; the output ends after " + lineCount + " lines") + ": "
                        + StageFailures.causeOf(e).getMessage());
            }
            return omissionCount == 0
                    ? ExitCode.OK
                    : fail("The output is incomplete: " + omissionCount + " of its " + lineCount
                            + " lines have an \"error\" in place of data.");
        });
    }

    private void print(Source<ExportPage, ?> pages, ActorSystem<?> system) {
        ProgressBar bar = ProgressBar.onErrors(spec.commandLine().getErr());
        boolean sharesTerminal = Terminal.isOutput();
        try {
            bar.show(0, 0);
            BlockingStreams.forEach(pages, system, page -> {
                if (sharesTerminal) {
                    bar.clear();
                }
                StringJoiner text = new StringJoiner("\n", "", "\n").setEmptyValue("");
                page.lines().forEach(line -> text.add(LineEscaper.ofData(line)));
                out().print(text);
                LinePrinter.checkOpen(out()); // Flushes.
                lineCount += page.lines().size();
                omissionCount += page.omissionCount();
                bar.show(page.progress(), lineCount);
            });
        } finally {
            bar.clear();
        }
    }

    private int fail(String reason) {
        printError(reason);
        return ExitCode.FAILED;
    }
}
