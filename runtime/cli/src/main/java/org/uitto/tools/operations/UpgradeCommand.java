package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code upgrade}: finalizes a rolling update, after which no downgrade is possible. */
@Command(
        name = "upgrade",
        description = "Finalizes a rolling update: switches all groups to the newest protocol version, once all"
                + " nodes run the new Uitto version. After that, a downgrade is no longer possible. Without --yes"
                + " it only explains the consequences and checks the preconditions.")
public final class UpgradeCommand extends ClusterCommand {
    private static final String CONSEQUENCES = """
            The upgrade cannot be undone:
            - A node that is downgraded to an earlier version halts until it is updated again.
            - Messages between your own actors carry the schemas of their classes, unless uitto.kryo.describe-messages is off. Programs of
              version 0.1 can't read them. First update all programs that exchange such messages with these nodes, including clients.
            """;

    @Option(names = "--yes", description = "Perform the upgrade.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "How long to wait for each group to agree. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 60;

    @Override
    public Integer call() {
        return cluster.withClient(raft -> {
            ClusterView view = ClusterView.query(raft, cluster.timeout());
            UpgradePlan plan = UpgradePlan.of(view);
            if (view.groups().isEmpty()) {
                printError("Found no group to upgrade: the nodes at "
                        + raft.operations().contacts() + " do not respond, or host no group.");
                return ExitCode.FAILED;
            } else if (plan.pending().isEmpty()) {
                view.groups().forEach(group -> printJson(group, "done", UpgradePlan.agreedVersion(view, group), ""));
                printText("All groups have agreed on version " + plan.version() + ".");
                return ExitCode.OK;
            } else if (!plan.blockers().isEmpty()) {
                String reasons = String.join(" ", plan.blockers());
                plan.pending()
                        .forEach(group -> printJson(group, "refused", UpgradePlan.agreedVersion(view, group), reasons));
                printError("Refused, and nothing has changed: " + reasons);
                return ExitCode.FAILED;
            }
            return yes ? upgrade(raft, view, plan) : preview(view, plan);
        });
    }

    private int preview(ClusterView view, UpgradePlan plan) {
        plan.pending().forEach(group -> {
            int agreed = UpgradePlan.agreedVersion(view, group);
            printJson(group, "preview", agreed, "");
            printText(
                    group + " uses version " + agreed + ", and all its nodes support version " + plan.version() + ".");
        });
        if (!format.isJson()) {
            LinePrinter.lines(out(), CONSEQUENCES);
        }
        printText("Nothing was changed. To do this, run it again with --yes.");
        return ExitCode.OK;
    }

    private int upgrade(Raft raft, ClusterView view, UpgradePlan plan) {
        int exitCode = ExitCode.OK;
        for (GroupId group : plan.pending()) {
            MembershipOutcome outcome = raft.operations()
                    .changeMembers(
                            group.value(),
                            MembershipChange.NONE.agreeingOn(plan.version()),
                            cluster.seconds("--wait", waitSeconds))
                    .toCompletableFuture()
                    .join();
            boolean isDone = outcome.result() == MembershipOutcome.Result.DONE;
            printJson(
                    group,
                    StatusTable.kebabCase(outcome.result()),
                    isDone ? plan.version() : UpgradePlan.agreedVersion(view, group),
                    outcome.reason());
            if (isDone) {
                printText(group + " has agreed on version " + plan.version() + ".");
            } else {
                printError(group + " has not agreed on version " + plan.version() + " yet. " + outcome.reason()
                        + " Run the same command again.");
                exitCode =
                        outcome.result() == MembershipOutcome.Result.NOT_LEADER ? ExitCode.NO_LEADER : ExitCode.FAILED;
            }
        }
        return exitCode;
    }

    private void printJson(GroupId group, String result, int agreed, String reason) {
        printJson(() -> jsonObject()
                .put("group", group.toString())
                .put("result", result)
                .put("agreed_version", agreed)
                .put("reason", reason));
    }
}
