package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityMoves;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.internal.split.MoveRequest;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code move}: moves an entity type into a shared log or out of it, or shows its place. */
@Command(
        name = "move",
        description =
                "Moves an entity TYPE into a shared log, or to a group of its own. The type pauses while its entities are copied. Without --yes it only prints the plan. Without --to, it shows where the type is.",
        footer = {
            "%nThe command can be repeated, also after a refusal. The plan reads the whole type, and assumes 10,000 entities and 5 MiB per second. Each node checks its release, memory and disk only when the move starts.",
            "%nA new log starts on the initial members, and gets the voters of the type too if those are too few. A group of its own starts on the voters of the log.",
            "%nDuring the pause, commands wait in order. They fail without effect after uitto.proxy.give-up-after, or beyond uitto.proxy.max-waiting-commands. Neither \"messages\" nor the metrics show the messages of the former group meanwhile.",
            "%nAfterwards, \"transfer\", \"members\" and \"snapshot\" need the group that this command shows, and the unique keys are checked as after a restart of all nodes."
        })
public final class MoveCommand extends ClusterCommand {
    private static final String OWN = "own";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    // Cautious assumptions for the plan.
    private static final long ENTITIES_PER_SECOND = 10_000;
    private static final long BYTES_PER_SECOND = 5 << 20;

    @Parameters(index = "0", paramLabel = "TYPE", description = "An entity type, such as Order.")
    private String type = "";

    @Option(
            names = "--to",
            paramLabel = "LOG|own",
            description = "The name of a shared log, such as main, or own for a group of its own.")
    private @Nullable String destination;

    @Option(names = "--yes", description = "Execute the plan.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "3600",
            paramLabel = "SECONDS",
            description = "How long to wait for the move, which continues afterwards. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 3_600;

    @Override
    public Integer call() {
        Duration wait = cluster.seconds("--wait", waitSeconds);
        Optional<String> log = Optional.ofNullable(destination).filter(name -> !name.equals(OWN));
        if (yes && destination == null) {
            throw new ParameterException(spec.commandLine(), "Specify --to with the name of a shared log, or own.");
        }
        try {
            log.ifPresent(SharedLogSettings::groupOf);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--to: " + e.getMessage());
        }
        return cluster.withSystem(system -> {
            try {
                EntityTypeKey<?> key = new EntityTypeKey<>(type);
                ClusterView.query(Raft.get(system), cluster.timeout())
                        .notFoundMessage(new GroupId(key.group()))
                        .ifPresent(message -> {
                            throw new IllegalArgumentException(message);
                        });
                return run(system, key, log, wait);
            } catch (CompletionException e) {
                return fail(StageFailures.causeOf(e));
            } catch (IllegalArgumentException e) {
                return fail(e);
            }
        });
    }

    private int run(ActorSystem<?> system, EntityTypeKey<?> key, Optional<String> log, Duration wait) {
        MoveRequest preview =
                EntityMoves.of(system).request(key, log, cluster.timeout().multipliedBy(4));
        if (destination == null) {
            GroupLayout layout = EntitySplitting.of(system)
                    .confirmedLayout(key, cluster.timeout().multipliedBy(2))
                    .toCompletableFuture()
                    .join();
            String place = placeOf(new EntityNode(system).logOf(GroupLayout.nameOf(key, layout.ownerOf(0))));
            printText(key.name() + " is in " + place + ".");
            String progress = layout.pendingMove().isEmpty()
                    ? ""
                    : preview.describe(layout).toCompletableFuture().join();
            layout.pendingMove()
                    .ifPresent(move -> printText("A move to " + placeOf(move.log()) + " is in progress. " + progress));
            printJson(
                    progress.isEmpty() ? "done" : "under-way",
                    layout.groups(key).getFirst().name(),
                    null,
                    progress);
            return ExitCode.OK;
        }
        MoveRequest.Plan plan = preview.plan().toCompletableFuture().join();
        plan.move().ifPresent(move -> printPlan(system, key, plan, move));
        plan.layout()
                .pending()
                .ifPresent(split -> printText(
                        split.isMove()
                                ? "A move to " + placeOf(split.log()) + " is in progress."
                                : EntityGroupTable.describe(key, split)));
        if (plan.move().isEmpty() && plan.layout().pending().isEmpty()) {
            printText("Nothing to move: " + key.name() + " is in " + placeOf(plan.log()) + ".");
            printJson("done", plan.layout().groups(key).getFirst().name(), null, "");
        } else if (yes) {
            GroupLayout layout = await(
                    system,
                    key,
                    preview,
                    EntityMoves.of(system).request(key, log, wait).run().toCompletableFuture());
            printText("Done. " + key.name() + " is in " + placeOf(log.map(SharedLogSettings::groupOf)) + ".");
            printJson("done", layout.groups(key).getFirst().name(), null, "");
        } else {
            printText("Nothing was changed. To do this, run it again with --yes.");
            printJson(
                    "preview",
                    null,
                    plan.move().map(move -> pauseSeconds(plan, move)).orElse(null),
                    "");
        }
        return ExitCode.OK;
    }

    private void printPlan(ActorSystem<?> system, EntityTypeKey<?> key, MoveRequest.Plan plan, Split move) {
        printText(key.name() + " goes from " + placeOf(plan.log()) + " to " + placeOf(move.log()) + ", as "
                + GroupLayout.nameOf(key, move.number()) + ".");
        if (plan.createsLog()) {
            List<String> logs = new EntityNode(system)
                    .sharedLogs(cluster.timeout())
                    .toCompletableFuture()
                    .join();
            printText("This creates the log " + move.log().orElseThrow()
                    + ", with at least as many voters and zones as the type has."
                    + (logs.isEmpty() ? "" : " The cluster's logs are " + String.join(", ", logs) + "."));
        }
        printText(
                "It has " + plan.entityCount() + (plan.entityCount() == 1 ? " entity" : " entities")
                        + ". Expect it to pause for about " + pauseSeconds(plan, move)
                        + " s. Its commands wait meanwhile, and fail without effect after uitto.proxy.give-up-after. Other types continue.");
        plan.log()
                .ifPresent(log -> printError("Warning: transactions of " + key.name() + " with the other types of "
                        + log + " will be refused, and so will the writes that need a reference between them."));
        if (!plan.layout().vacated().isEmpty()) {
            printError(
                    "Warning: " + key.name() + " has moved before. Each move adds about 5 bytes to the offsets of its"
                            + " projections, which must fit uitto.events.max-offset-length.");
        }
    }

    private static long pauseSeconds(MoveRequest.Plan plan, Split move) {
        return 1
                + plan.entityCount() / ENTITIES_PER_SECOND
                + Objects.requireNonNull(move.move()).sizeBytes() / BYTES_PER_SECOND;
    }

    private GroupLayout await(
            ActorSystem<?> system, EntityTypeKey<?> key, MoveRequest request, CompletableFuture<GroupLayout> result) {
        String last = "";
        while (!result.isDone()) {
            String text = EntitySplitting.of(system)
                    .layout(key, cluster.timeout())
                    .thenCompose(layout -> layout.pendingMove().isEmpty()
                            ? CompletableFuture.completedFuture("")
                            : request.describe(layout))
                    .exceptionally(_ -> "")
                    .toCompletableFuture()
                    .join();
            if (!text.isEmpty() && !text.equals(last)) {
                printText(text);
                last = text;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return result.join();
    }

    private static String placeOf(Optional<String> log) {
        return log.map(group -> "the shared log " + group).orElse("its own groups");
    }

    private int fail(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        boolean isTimeout = cause instanceof TimeoutException;
        printJson(isTimeout && yes ? "under-way" : "refused", null, null, reason);
        printError((isTimeout ? "" : "Refused: ") + reason);
        return cause instanceof ReplicationException failure ? ExitCode.of(failure) : ExitCode.FAILED;
    }

    private void printJson(String result, @Nullable String group, @Nullable Long pauseSeconds, String reason) {
        printJson(() -> jsonObject()
                .put("type", type)
                .put("result", result)
                .put("group", group)
                .put("pause_seconds", Optional.ofNullable(pauseSeconds).orElse(null))
                .put("reason", reason));
    }
}
