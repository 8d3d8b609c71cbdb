package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.Operations;
import org.uitto.balance.NodesStatus;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code nodes}: lists and retires the nodes of a cluster, and controls automatic repair and balancing. */
@Command(
        name = "nodes",
        description =
                "Lists the nodes with their zones, and the latest decisions of automatic repair and balancing, which it can pause and resume. Retires nodes.",
        footer = {
            "%n\"retire\" is refused if a group would lose a voter or its quorum, or if a node stores groups that it does not run. Only the embedded journal and JDBC can list those; with another journal, stop the node first. After an interruption, the nodes get no replicas until you repeat or cancel the command."
        })
public final class NodesCommand extends ClusterCommand {
    private static final String NO_REPLY = "No node replied. Check the contact points.";
    private static final Pattern NUMBERED = Pattern.compile("(.*?)([0-9]{1,9})");

    @Parameters(
            index = "0",
            arity = "0..1",
            defaultValue = "list",
            paramLabel = "ACTION",
            description = "list, retire, pause, resume or forget. Default: list.")
    private String action = "list";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "NODE",
            description =
                    "With retire: the nodes to move all replicas off. With forget: one node that is gone with its data, and for which new groups must not wait.")
    private List<NodeId> named = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description =
                    "With retire, in place of a list: a name that ends with a number, such as uitto-3. Retires the nodes with this or a higher number, if there are any.")
    private @Nullable NodeId from;

    @Option(
            names = "--deployed",
            defaultValue = "${env:UITTO_DEPLOYED}",
            paramLabel = "DIRECTORY",
            description =
                    "With --from, for the Helm chart: its ConfigMap as it is deployed. No node is contacted if it is empty, or if its file \"replicas\" shows that no node is removed. Default: UITTO_DEPLOYED.")
    private @Nullable Path deployed;

    @Option(names = "--cancel", description = "With retire: ends a retirement that has not completed.")
    private boolean isCancel;

    @Option(
            names = "--wait",
            defaultValue = "3600",
            paramLabel = "SECONDS",
            description = "With retire: how long to move replicas. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds;

    @Override
    public Integer call() {
        NodeId first = from;
        String arguments =
                (named.isEmpty() ? "" : " NODE") + (first == null ? "" : " --from") + (isCancel ? " --cancel" : "");
        Set<NodeId> nodes = new TreeSet<>(named);
        return switch (action.equals("forget") && nodes.size() > 1 ? "" : action + arguments) {
            case "list" ->
                cluster.withClient(raft -> status(raft.operations()))
                        .map(this::print)
                        .orElseGet(() -> fail(NO_REPLY));
            case "retire NODE" ->
                change(operations -> retire(operations, nodes), "Nodes " + nodes + " can be stopped.");
            case "retire --from" -> retireFrom(Objects.requireNonNull(first));
            case "retire NODE --cancel" ->
                change(
                        operations -> operations.cancelNodeRetirement(nodes, cluster.timeout()),
                        "Nodes " + nodes + " can receive replicas again.");
            case "forget NODE" ->
                change(
                        operations -> operations.nodes().forget(named.getFirst(), cluster.timeout()),
                        "Node " + named.getFirst() + " is forgotten.");
            case "pause" ->
                change(operations -> operations.nodes().pause(cluster.timeout()), "Automatic balancing is paused.");
            case "resume" -> change(operations -> operations.nodes().resume(cluster.timeout()), "The pause has ended.");
            default ->
                throw new ParameterException(
                        spec.commandLine(),
                        "Invalid arguments. Use list, pause, resume, forget NODE, retire [--cancel] NODE... or retire --from NODE.");
        };
    }

    private Optional<NodesStatus> status(Operations operations) {
        return operations
                .nodes()
                .status(cluster.timeout())
                .toCompletableFuture()
                .join();
    }

    private CompletionStage<Done> retire(Operations operations, Set<NodeId> nodes) {
        return operations.retireNodes(nodes, cluster.timeout(), cluster.seconds("--wait", waitSeconds), line -> {
            printText(line);
            out().flush();
        });
    }

    /** Repeats until no such node is left, because one may join in the meantime. */
    private int retireFrom(NodeId first) {
        Matcher lowest = NUMBERED.matcher(first.value());
        if (!lowest.matches()) {
            throw new ParameterException(
                    spec.commandLine(), "--from: \"" + first + "\" does not end with a number, as uitto-3 does.");
        }
        if (deployed != null && hasAtMost(deployed, Integer.parseInt(lowest.group(2)))) {
            return confirm("No node from " + first + " on is deployed.");
        }
        Predicate<NodeId> isSelected = node -> {
            Matcher name = NUMBERED.matcher(node.value());
            return name.matches()
                    && name.group(1).equals(lowest.group(1))
                    && Integer.parseInt(name.group(2)) >= Integer.parseInt(lowest.group(2));
        };
        return change(
                operations -> {
                    while (true) {
                        Set<NodeId> nodes = status(operations)
                                .orElseThrow(() -> new CompletionException(new IllegalStateException(NO_REPLY)))
                                .nodes()
                                .stream()
                                .map(NodesStatus.Node::id)
                                .filter(isSelected)
                                .collect(Collectors.toSet());
                        if (nodes.isEmpty()) {
                            return CompletableFuture.completedFuture(Done.getInstance());
                        }
                        retire(operations, nodes).toCompletableFuture().join();
                    }
                },
                "The nodes from " + first + " on can be stopped.");
    }

    /** Returns whether the ConfigMap in {@code folder} shows that at most so many nodes are deployed. That of chart 0.5 has no number. */
    private static boolean hasAtMost(Path folder, int nodeCount) {
        try {
            return (Files.isDirectory(folder) && Files.notExists(folder.resolve("node.conf")))
                    || Integer.parseInt(
                                    Files.readString(folder.resolve("replicas")).strip())
                            <= nodeCount;
        } catch (IOException | NumberFormatException _) {
            return false;
        }
    }

    private int change(Function<Operations, CompletionStage<?>> request, String confirmation) {
        try {
            cluster.withClient(raft ->
                    request.apply(raft.operations()).toCompletableFuture().join());
        } catch (CompletionException e) {
            return fail(
                    String.valueOf(Optional.ofNullable(e.getCause()).orElse(e).getMessage()));
        }
        return confirm(confirmation);
    }

    private int confirm(String confirmation) {
        printText(confirmation);
        printJson(() -> jsonObject().put("result", "done").put("reason", ""));
        return ExitCode.OK;
    }

    private int fail(String reason) {
        printJson(() -> jsonObject().put("result", "failed").put("reason", reason));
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
                        (each.isResponsive() ? "up" : "silent") + (each.isRetiring() ? ", retiring" : ""))));
        TextTable.aligned(rows).forEach(this::printText);
        status.decisions()
                .forEach(decision ->
                        printText(Instant.ofEpochSecond(decision.atMillis() / 1_000) + " " + decision.text()));
        printText(describe(status));
        printJson(() -> jsonObject()
                .put("state", StatusTable.kebabCase(status.state()))
                .put("reason", status.reason())
                .put("coordinator", status.coordinator().toString())
                .putPOJO(
                        "nodes",
                        status.nodes().stream()
                                .map(each -> jsonObject()
                                        .put("node", each.id().toString())
                                        .put("contact", each.address())
                                        .put("zone", each.zone().orElse(null))
                                        .put("responsive", each.isResponsive())
                                        .put("retiring", each.isRetiring()))
                                .toList())
                .putPOJO(
                        "decisions",
                        status.decisions().stream()
                                .map(each -> jsonObject()
                                        .put(
                                                "at",
                                                Instant.ofEpochMilli(each.atMillis())
                                                        .toString())
                                        .put("text", each.text()))
                                .toList()));
        return ExitCode.OK;
    }

    static String describe(NodesStatus status) {
        return ("Automatic balancing is " + StatusTable.kebabCase(status.state()) + ". " + status.reason()).strip();
    }
}
