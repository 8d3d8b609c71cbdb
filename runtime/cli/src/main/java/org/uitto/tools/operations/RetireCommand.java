package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.uitto.Operations;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.Retirement;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code retire}: deletes an entity type or an actor that no node hosts any more. */
@Command(
        name = "retire",
        description =
                "Deletes the data of an entity type or an actor that no node hosts any more, and the messages that wait for it. This cannot be undone. Without --yes it only shows what it would delete.",
        footer = {
            "%nIt is refused if a node has hosted NAME since its start, if a node does not respond, or if another group has no leader. It exits with 0 also if nothing is left to delete. Messages that other groups have already accepted are kept. Outside a shared log, a later release can use the name again, and starts empty; restart the clients then.",
            "%nA shared log without types remains as an idle group. \"retire --actor shared-main\" deletes it; restart the nodes before you use its name again. If the application has no type left, that also deletes a log with types. Then retire each of these, so that other groups forget them."
        })
public final class RetireCommand extends ClusterCommand {
    private static final Retirement NOTHING = new Retirement(Map.of(), Map.of());

    @Parameters(paramLabel = "NAME", description = "The name of the entity type or, with --actor, of the actor.")
    private String name = "";

    @Option(names = "--actor", description = "NAME is a single replicated actor.")
    private boolean isActor;

    @Option(names = "--yes", description = "Delete the data.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "600",
            paramLabel = "SECONDS",
            description = "How long to wait for the nodes to delete their data. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 600;

    @Override
    public Integer call() {
        Duration wait = cluster.seconds("--wait", waitSeconds);
        try {
            String group = isActor
                    ? ArgumentTypes.group(name).value()
                    : EntityTypeKey.create(Object.class, name).group();
            return cluster.withClient(raft -> run(raft.operations(), group, wait));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private int run(Operations operations, String group, Duration wait) {
        Duration timeout =
                cluster.timeout().multipliedBy(3); // A request to a group finds the leader and opens a session first.
        Retirement plan;
        try {
            plan = operations
                    .planRetirement(group, timeout)
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            return fail("refused", "Nothing was deleted. ", e);
        }
        if (!yes) {
            print("planned", plan, "would delete", "would forget");
            printText(
                    plan.isEmpty() ? nothingFound() : "To delete this permanently, run the command again with --yes.");
            return ExitCode.OK;
        }
        try {
            Retirement done =
                    operations.retire(group, wait).toCompletableFuture().join();
            print("done", done, "has deleted", "has forgotten");
            printText(
                    done.isEmpty()
                            ? nothingFound()
                            : name + " is retired. Backups still contain it. Take a full backup next.");
            return ExitCode.OK;
        } catch (CompletionException e) {
            return fail("incomplete", name + " may be partly deleted. Repeat this command until it succeeds. ", e);
        }
    }

    private String nothingFound() {
        return "No node has data of the " + (isActor ? "actor " : "entity type ") + name
                + ". It is already retired, or the name is wrong" + (isActor ? "." : "; for an actor, add --actor.");
    }

    private void print(String result, Retirement data, String deletes, String forgets) {
        printJson(result, data, "");
        data.groupsByNode()
                .forEach((node, groups) -> printText("Node " + node + " " + deletes + " its data of " + groups + "."));
        data.messagesByGroup()
                .forEach((group, count) -> printText("Group " + group + " " + forgets + " " + name + ", and " + count
                        + (count == 1 ? " undelivered message" : " undelivered messages") + " for it."));
    }

    private int fail(String result, String outcome, CompletionException failure) {
        String reason = String.valueOf((failure.getCause() == null ? failure : failure.getCause()).getMessage());
        printJson(result, NOTHING, reason);
        printError(outcome + reason);
        return ExitCode.FAILED;
    }

    private void printJson(String result, Retirement data, String reason) {
        List<ObjectNode> replicas = data.groupsByNode().entrySet().stream()
                .flatMap(node -> node.getValue().stream()
                        .map(group -> jsonObject().put("node", node.getKey()).put("group", group)))
                .toList();
        List<ObjectNode> peers = data.messagesByGroup().entrySet().stream()
                .map(peer -> jsonObject().put("group", peer.getKey()).put("messages", peer.getValue()))
                .toList();
        printJson(() -> jsonObject()
                .put("name", name)
                .put("result", result)
                .putPOJO("replicas", replicas)
                .putPOJO("peers", peers)
                .put("reason", reason));
    }
}
