package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.operations.ErasureTarget.Found;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code erase}: erases an entity permanently, or reports the progress of its erasure. */
@Command(
        name = "erase",
        description =
                "Erases the state and the events of an entity from the disks of all members. This cannot be undone. It reports what it has found, and exits with 1 if that is nothing. Without --yes it only reports whether the entity was erased, and which members still have its data.")
public final class EraseCommand extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    private String type = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the entity.")
    private String id = "";

    @Option(names = "--yes", description = "Perform the erasure.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description =
                    "How long to wait for all members after the erasure, and then for a restore point. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 60;

    private Optional<Found> found = Optional.empty();
    private Optional<BackupStatus> backups = Optional.empty();
    private Optional<Instant> expiry = Optional.empty();

    /** The reason why the backups have no {@link #expiry} yet. */
    private String pending = "";

    @Override
    public Integer call() {
        Duration wait = cluster.seconds("--wait", waitSeconds);
        return cluster.withEntityType(
                type, reason -> fail("refused", reason, ExitCode.FAILED), (system, key) -> run(system, key, wait));
    }

    private int run(ActorSystem<?> system, EntityTypeKey<?> key, Duration wait) {
        EntityErasure erasure = EntityErasure.of(system);
        Duration timeout = cluster.timeout().multipliedBy(4); // Each call takes several requests.
        try {
            if (yes || ErasureTarget.hasInvisiblePart(id)) {
                ErasureTarget target = new ErasureTarget(system, key, id, timeout);
                found = Optional.of(target.find());
                if (target.isMistyped(found.get())) {
                    return fail(
                            "refused",
                            type + " has no entity \"" + ErasureTarget.escaped(id)
                                    + "\", so nothing was erased. The id has"
                                    + " an invisible character or an outer space, as from a list with CRLF or a byte order mark. Remove that.",
                            ExitCode.USAGE);
                }
            }
        } catch (CompletionException e) {
            return fail(
                    "refused",
                    "Nothing was erased. " + reasonOf(e),
                    e.getCause() instanceof TimeoutException || e.getCause() instanceof ReplicationException
                            ? ExitCode.NO_LEADER
                            : ExitCode.FAILED);
        }
        if (yes) {
            printText(found.orElseThrow().text);
            try {
                erasure.erase(key, id, timeout).toCompletableFuture().join();
            } catch (CompletionException e) {
                int exitCode = e.getCause() instanceof ReplicationException failure
                        ? ExitCode.of(failure)
                        : e.getCause() instanceof TimeoutException ? ExitCode.UNKNOWN : ExitCode.FAILED;
                return fail(exitCode == ExitCode.UNKNOWN ? "unknown" : "refused", reasonOf(e), exitCode);
            }
        }
        try {
            ErasureStatus status = (yes
                            ? erasure.awaitCompletion(key, id, wait)
                                    .exceptionallyCompose(_ -> erasure.status(key, id, timeout))
                            : erasure.status(key, id, timeout))
                    .toCompletableFuture()
                    .join();
            if (status.isComplete()) {
                backups = Raft.get(system)
                        .operations()
                        .backups()
                        .status(cluster.timeout())
                        .toCompletableFuture()
                        .join();
            }
            if (backups.isPresent()) {
                awaitExpiry(erasure, key, wait.compareTo(timeout) > 0 ? wait : timeout);
            }
            return report(status);
        } catch (CompletionException e) {
            return fail("unknown", (yes ? "The erasure is committed. " : "") + reasonOf(e), ExitCode.FAILED);
        }
    }

    private void awaitExpiry(EntityErasure erasure, EntityTypeKey<?> key, Duration wait) {
        try {
            expiry = erasure.awaitBackupExpiry(key, id, wait)
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            pending = reasonOf(e);
        }
    }

    private static String reasonOf(CompletionException failure) {
        return String.valueOf((failure.getCause() == null ? failure : failure.getCause()).getMessage());
    }

    private int report(ErasureStatus status) {
        String entity = type + " \"" + id + "\"";
        if (found.filter(Found::isNothing).isPresent()) {
            String reason =
                    "No " + entity + " was found, so check the id. If it is right and the entity was deleted earlier,"
                            + " its remains are being erased: run this command without --yes to confirm that.";
            printJson("not-found", status, reason);
            printError(reason);
        } else if (status.isComplete()) {
            printJson("done", status, pending);
            printText(
                    found.filter(Found::isData).isPresent()
                            ? entity + " is erased from the disks of all members. Backups may still contain it."
                            : "The erasure of " + entity
                                    + " is complete on all members. If the entity has ever existed, backups may still contain it.");
            expiry.ifPresent(
                    time -> printText("The last one in " + backups.orElseThrow().location() + " that does expires by "
                            + time + ". Backups must keep succeeding until then."));
            if (!pending.isEmpty()) {
                printText(pending);
                printText("To get the time, run this command again without --yes.");
            }
            if (!yes) {
                printText("This does not cover data that was stored under this id after the erasure."
                        + " To erase that too, run this command with --yes.");
            }
            return ExitCode.OK;
        } else if (status.isErased()) {
            printJson("under-way", status, "");
            printText(
                    found.filter(Found::isData).isPresent()
                            ? entity + " is erased, but may still be on the disks of these members:"
                            : "The erasure of " + entity + " is committed, but not complete on these members:");
            status.outstanding().forEach(member -> printText("  " + member.node() + ": " + member.reason()));
            printText("These members remove the data on their own. To check again, run this command without --yes.");
        } else {
            printJson("not-erased", status, "");
            printText(entity + " was never erased. To erase it permanently, run this command again with --yes.");
        }
        return ExitCode.FAILED;
    }

    private int fail(String result, String reason, int exitCode) {
        printJson(result, new ErasureStatus(false, List.of()), reason);
        printError(reason);
        return exitCode;
    }

    private void printJson(String result, ErasureStatus status, String reason) {
        printJson(() -> jsonObject()
                .put("type", type)
                .put("id", id)
                .put("result", result)
                .put("found", found.map(StatusTable::kebabCase).orElse(null))
                .putPOJO(
                        "outstanding",
                        status.outstanding().stream()
                                .map(member ->
                                        jsonObject().put("node", member.node()).put("reason", member.reason()))
                                .toList())
                .put("backups_expire", expiry.map(Object::toString).orElse(null))
                .put("reason", reason));
    }
}
