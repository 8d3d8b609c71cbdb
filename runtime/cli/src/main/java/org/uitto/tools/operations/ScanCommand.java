package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.log.ProtocolVersion;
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

    private long lineCount;
    private long omissionCount;

    /** Returns the protocol version that the type's groups need, so that no earlier node gets a request that it cannot read. */
    int protocolVersion() {
        return ProtocolVersion.FOURTH;
    }

    /** Returns the output. Its lines are JSON, or text that {@link LineEscaper#ofData} leaves unchanged. */
    abstract Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key);

    @Override
    public final Integer call() {
        return cluster.withEntityType(type, protocolVersion(), this::fail, (system, key) -> {
            try {
                EntityInspection.exportOf(system, key)
                        .login()
                        .toCompletableFuture()
                        .join();
                print(pages(system, key), system);
            } catch (CompletionException e) {
                return fail("Cannot read " + type
                        + (lineCount == 0 ? "" : " completely; the output ends after " + lineCount + " lines") + ": "
                        + StageFailures.causeOf(e).getMessage());
            }
            return omissionCount == 0
                    ? ExitCode.OK
                    : fail("The output is incomplete: " + omissionCount + " of its " + lineCount
                            + " lines have an \"error\" in place of data.");
        });
    }

    /** Prints on this thread, because the output may block or be closed. The stream reads one page ahead. */
    private void print(Source<ExportPage, ?> pages, ActorSystem<?> system) {
        ProgressBar bar = new ProgressBar(
                Terminal.isErrors() ? spec.commandLine().getErr() : new PrintWriter(Writer.nullWriter()));
        boolean sharesTerminal = Terminal.isOutput();
        SinkQueueWithCancel<ExportPage> queue =
                pages.runWith(Sink.<ExportPage>queue().addAttributes(Attributes.inputBuffer(1, 1)), system);
        try {
            bar.show(0, 0);
            for (Optional<ExportPage> next = pull(queue); next.isPresent(); next = pull(queue)) {
                ExportPage page = next.get();
                if (sharesTerminal) {
                    bar.clear();
                }
                page.lines().forEach(line -> out().print(LineEscaper.ofData(line) + "\n"));
                LinePrinter.checkOpen(out()); // Flushes.
                lineCount += page.lines().size();
                omissionCount += page.omissionCount();
                bar.show(page.progress(), lineCount);
            }
        } finally {
            queue.cancel();
            bar.clear();
        }
    }

    private static Optional<ExportPage> pull(SinkQueueWithCancel<ExportPage> queue) {
        return queue.pull().toCompletableFuture().join();
    }

    private int fail(String reason) {
        printError(reason);
        return ExitCode.FAILED;
    }
}
