package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityRebuild;
import org.uitto.entity.RebuildReport;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code rebuild}: recomputes the states of entities from their events. */
@Command(
        name = "rebuild",
        description =
                "Recomputes the states of entities from their retained events, while they stay available. Use it after you have changed an event handler. Without --yes it only reports how many states would change.")
public final class RebuildCommand extends ClusterCommand {
    private static final long PROGRESS_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    private String type = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "The id of one entity. Default: all.")
    private @Nullable String id;

    @Option(
            names = "--after",
            paramLabel = "ID",
            description = "Continue an interrupted rebuild after the last id that it printed.")
    private @Nullable String after;

    @Option(names = "--yes", description = "Replace the states.")
    private boolean yes;

    private volatile RebuildReport latest = new RebuildReport(0, 0, 0, 0, Map.of(), 0, Optional.empty());
    private long printedAtNanos = System.nanoTime() - PROGRESS_INTERVAL_NANOS;

    @Override
    public Integer call() {
        if (id != null && after != null) {
            throw new ParameterException(
                    spec.commandLine(), "--after continues the rebuild of a whole type. Omit it, or the ID.");
        }
        return cluster.withEntityType(type, this::fail, (system, key) -> {
            EntityRebuild all = EntityRebuild.of(system, key).onProgress(this::onProgress);
            return run(id != null ? all.only(id) : after != null ? all.after(after) : all);
        });
    }

    private int run(EntityRebuild rebuild) {
        try {
            latest = (yes ? rebuild.run() : rebuild.dryRun())
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            return fail(Objects.requireNonNullElse(e.getCause(), e).getMessage()
                    + latest.lastId()
                            .map(last -> "\nTo continue, run this command again with --after \"" + last + "\".")
                            .orElse(""));
        }
        if (id != null && latest.changedCount() + latest.unchangedCount() + latest.refusedCount() == 0) {
            return fail(type + " \"" + id + "\" does not exist.");
        }
        print(
                type + ": " + counts() + (yes ? "." : ". To replace the states, run this command again with --yes."),
                json(yes ? "done" : "planned"));
        return latest.refusedCount() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private void onProgress(RebuildReport progress) {
        latest = progress;
        progress.refusals()
                .forEach((refused, reason) -> print(
                        "Cannot rebuild " + type + " \"" + refused + "\": " + reason,
                        json("refused").put("id", refused).put("reason", reason)));
        if (progress.percent() < 100 && System.nanoTime() - printedAtNanos >= PROGRESS_INTERVAL_NANOS) {
            printedAtNanos = System.nanoTime();
            print(
                    progress.percent() + " %: " + counts()
                            + progress.lastId()
                                    .map(last -> "; last id \"" + last + "\"")
                                    .orElse(""),
                    json("under-way"));
        }
    }

    private String counts() {
        return latest.changedCount() + (yes ? " changed" : " would change")
                + (latest.removedCount() == 0 ? ", " : " (" + latest.removedCount() + " by removal), ")
                + latest.unchangedCount() + " unchanged, " + latest.refusedCount() + " refused";
    }

    private ObjectNode json(String result) {
        return jsonObject()
                .put("type", type)
                .put("result", result)
                .put("changed", latest.changedCount())
                .put("unchanged", latest.unchangedCount())
                .put("refused", latest.refusedCount())
                .put("removed", latest.removedCount())
                .put("percent", latest.percent())
                .put("last_id", latest.lastId().orElse(null));
    }

    private void print(String text, ObjectNode json) {
        out().println(format.isJson() ? json : text);
    }

    private int fail(String reason) {
        printJson(() -> json("failed").put("reason", reason));
        printError(reason);
        return ExitCode.FAILED;
    }
}
