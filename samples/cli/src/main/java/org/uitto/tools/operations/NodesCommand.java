package org.uitto.tools.operations;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.balance.ClusterNodes;
import org.uitto.balance.NodesStatus;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code nodes}: lists the nodes of a cluster, and controls automatic repair and balancing. */
@Command(
        name = "nodes",
        description =
                "Lists the nodes with their zones, and the latest decisions of automatic repair and balancing, which it can pause and resume.")
public final class NodesCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            defaultValue = "list",
            paramLabel = "ACTION",
            description = "list, pause, resume or forget. Default: list.")
    private String action = "list";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NODE",
            description = "With forget: a node that is gone with its data, and for which new groups must not wait.")
    private @Nullable NodeId node;

    @Override
    public Integer call() {
        NodeId named = node;
        if (named != null && action.equals("forget")) {
            return change(nodes -> nodes.forget(named, cluster.timeout()), "Node " + named + " is forgotten.");
        }
        return switch (named == null ? action : "") {
            case "list" ->
                cluster.withClient(raft -> raft.operations()
                                .nodes()
                                .status(cluster.timeout())
                                .toCompletableFuture()
                                .join())
                        .map(this::print)
                        .orElseGet(
                                () -> fail(
                                        "No node replied that uses protocol version 4. Check the contact points, or run \"upgrade\"."));
            case "pause" -> change(nodes -> nodes.pause(cluster.timeout()), "Automatic balancing is paused.");
            case "resume" -> change(nodes -> nodes.resume(cluster.timeout()), "The pause has ended.");
            default ->
                throw new ParameterException(
                        spec.commandLine(), "Invalid arguments. Use list, pause, resume or forget NODE.");
        };
    }

    private int change(Function<ClusterNodes, CompletionStage<?>> request, String confirmation) {
        try {
            cluster.withClient(raft -> request.apply(raft.operations().nodes())
                    .toCompletableFuture()
                    .join());
        } catch (CompletionException e) {
            return fail(
                    String.valueOf(Optional.ofNullable(e.getCause()).orElse(e).getMessage()));
        }
        printText(confirmation);
        printJson(() -> new JsonLine().put("result", "done").put("reason", ""));
        return ExitCode.OK;
    }

    private int fail(String reason) {
        printJson(() -> new JsonLine().put("result", "failed").put("reason", reason));
        printError(reason);
        return ExitCode.FAILED;
    }

    private int print(NodesStatus status) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("NODE", "ADDRESS", "ZONE", "STATE")));
        status.nodes()
                .forEach(each -> rows.add(List.of(
                        each.id().value(),
                        each.address(),
                        each.zone().orElse("-"),
                        each.isResponsive() ? "up" : "silent")));
        StatusTable.aligned(rows).forEach(this::printText);
        status.decisions()
                .forEach(decision ->
                        printText(Instant.ofEpochSecond(decision.atMillis() / 1_000) + " " + decision.text()));
        printText(describe(status));
        printJson(() -> new JsonLine()
                .put("state", StatusTable.kebabCase(status.state()))
                .put("reason", status.reason())
                .put("coordinator", status.coordinator())
                .put(
                        "nodes",
                        status.nodes().stream()
                                .map(each -> new JsonLine()
                                        .put("node", each.id())
                                        .put("contact", each.address())
                                        .put("zone", each.zone())
                                        .put("responsive", each.isResponsive()))
                                .toList())
                .put(
                        "decisions",
                        status.decisions().stream()
                                .map(each -> new JsonLine()
                                        .put("at", Instant.ofEpochMilli(each.atMillis()))
                                        .put("text", each.text()))
                                .toList()));
        return ExitCode.OK;
    }

    static String describe(NodesStatus status) {
        return ("Automatic balancing is " + StatusTable.kebabCase(status.state()) + ". " + status.reason()).strip();
    }
}
