package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.entity.internal.unique.UniqueClient;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LineEscaper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unique}: shows the unique constraints of an entity type with their duplicates, finds the owner of a key, and allows the removal of one. */
@Command(
        name = "unique",
        description =
                "Lists the unique constraints of an entity type, and the entities with duplicate keys. Exits with 1 if there are any. With NAME and a key, prints the id of the entity that has the key.")
public final class UniqueKeysCommand extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The name of the entity type.")
    private String type = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The constraint in which to look up a key.")
    private @Nullable String searched;

    @Parameters(
            index = "2..*",
            paramLabel = "PART",
            description =
                    "The parts of the key, as the application computes it. A part such as 42 finds a number or a string; in double quotes, only a string.")
    private List<String> parts = new ArrayList<>();

    @Option(
            names = "--allow-removal",
            paramLabel = "NAME",
            description =
                    "For 24 hours, let a release that does not declare this constraint remove it. Run this before you deploy such a release, or roll back to one.")
    private @Nullable String removable;

    @Override
    public Integer call() {
        if (searched != null && (parts.isEmpty() || removable != null)) {
            throw new ParameterException(
                    spec.commandLine(), "Give NAME with the parts of a key, and without --allow-removal.");
        }
        return cluster.withEntityType(type, this::fail, (system, key) -> {
            UniqueClient client = EntityInspection.constraintsOf(system, key);
            try {
                if (searched != null) {
                    return find(client, searched);
                }
                return removable == null ? list(client) : allowRemoval(client, removable);
            } catch (CompletionException e) {
                return fail(String.valueOf(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            }
        });
    }

    private int find(UniqueClient client, String name) {
        Optional<String> owner = new UniqueKeySearch(client, cluster.timeout()).ownerOf(name, parts);
        if (owner.isEmpty()) {
            return fail(
                    "No " + type + " has the " + name + " " + JsonWriter.toJson(parts) + ". " + UniqueKeySearch.HINT);
        }
        print(LineEscaper.ofData(owner.get()), json(name).put("id", owner.get()));
        return ExitCode.OK;
    }

    private int allowRemoval(UniqueClient client, String name) {
        Instant end = client.allowRemoval(name, cluster.timeout())
                .toCompletableFuture()
                .join();
        print(
                "Until " + end + ", a leader whose release does not declare " + name
                        + " removes it. Any other leader still enforces it.",
                json(name).put("removable_until", end.toString()));
        return ExitCode.OK;
    }

    private int list(UniqueClient client) {
        UniqueClient.Page page = client.inspect(Optional.empty(), cluster.timeout())
                .toCompletableFuture()
                .join();
        if (page.constraints().isEmpty()) {
            printError(
                    type
                            + " has no unique constraints. An application adds them with Entity.withUnique; \"uitto status\" shows why one is refused.");
        }
        page.constraints().forEach(this::print);
        boolean hasConflicts = false;
        while (page.next().isPresent()) {
            hasConflicts |= !page.conflicts().isEmpty();
            page.conflicts().forEach(this::print);
            page = client.inspect(page.next(), cluster.timeout())
                    .toCompletableFuture()
                    .join();
        }
        return hasConflicts ? ExitCode.FAILED : ExitCode.OK;
    }

    private void print(UniqueClient.Summary constraint) {
        Optional<String> until = Optional.of(constraint.removableUntil())
                .filter(Instant.now()::isBefore)
                .map(Instant::toString);
        print(
                constraint.name() + " (version " + constraint.version() + "): "
                        + (constraint.builtPercent() < 100 ? constraint.builtPercent() + " % built" : "ready")
                        + ", entities to correct: " + constraint.conflictCount()
                        + until.map(end -> ", removable until " + end).orElse(""),
                json(constraint.name())
                        .put("version", constraint.version())
                        .put("built_percent", constraint.builtPercent())
                        .put("conflicts", constraint.conflictCount())
                        .put("removable_until", until.orElse(null)));
    }

    private void print(UniqueClient.Conflict conflict) {
        Optional<String> key = conflict.key().map(shared -> JsonWriter.toJson(shared.parts()));
        ObjectNode json = json(conflict.name())
                .put("version", conflict.version())
                .put("id", conflict.entityId())
                .put("problem", conflict.problem());
        print(
                conflict.name() + " (version " + conflict.version() + "): " + type + " "
                        + JsonWriter.toJson(conflict.entityId()) + ": " + conflict.problem()
                        + key.map(parts -> " " + parts).orElse(""),
                json.put("key", key.orElse(null)));
    }

    private ObjectNode json(String name) {
        return jsonObject().put("type", type).put("constraint", name);
    }

    private void print(String text, ObjectNode json) {
        out().println(format.isJson() ? json : text);
    }

    private int fail(String reason) {
        printJson(() -> jsonObject().put("type", type).put("result", "failed").put("reason", reason));
        printError(reason);
        return ExitCode.FAILED;
    }
}
