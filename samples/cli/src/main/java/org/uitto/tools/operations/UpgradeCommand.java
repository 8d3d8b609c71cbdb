package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.uitto.Raft;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code upgrade}: ends the time in which a cluster that was updated can be taken back. */
@Command(
        name = "upgrade",
        description =
                "Has all groups agree on the version of Uitto to which all nodes were updated. From then on there is no way"
                        + " back to an earlier one. Without --yes it only says what that means, and whether it can be.")
public final class UpgradeCommand implements Callable<Integer> {
    private static final String MEANING = """
            After the upgrade there is no way back:
            - A node that is taken back to an earlier version takes no part any more until it is updated again.
            - Messages between actors of your own say how their classes look, unless uitto.kryo.describe-messages is off. Programs of
              version 0.1 can't read them. Update all that exchange such messages with these nodes first, clients too.
            """;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputFormat answer = new OutputFormat();

    @Option(names = "--yes", description = "Do it.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "How long to wait for each group until it has agreed. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 60;

    @Override
    public Integer call() {
        return cluster.withClient(raft -> {
            ClusterView view = ClusterView.query(raft, cluster.timeout());
            UpgradePlan plan = UpgradePlan.of(view);
            if (view.groups().isEmpty()) {
                complain("No node with a group answers at any of "
                        + raft.operations().contacts() + ".");
                return ExitCode.FAILED;
            } else if (plan.due().isEmpty()) {
                view.groups().forEach(group -> tell(group, "done", UpgradePlan.agreed(view, group), ""));
                answer.printText(out(), "All groups have agreed on version " + plan.version() + ".");
                return ExitCode.OK;
            } else if (!plan.obstacles().isEmpty()) {
                String reasons = String.join(" ", plan.obstacles());
                plan.due().forEach(group -> tell(group, "refused", UpgradePlan.agreed(view, group), reasons));
                complain("Refused, and nothing has changed: " + reasons);
                return ExitCode.FAILED;
            }
            return yes ? upgrade(raft, view, plan) : preview(view, plan);
        });
    }

    private int preview(ClusterView view, UpgradePlan plan) {
        plan.due().forEach(group -> {
            int agreed = UpgradePlan.agreed(view, group);
            tell(group, "preview", agreed, "");
            answer.printText(
                    out(),
                    group + " goes by version " + agreed + ", and all its nodes speak version " + plan.version() + ".");
        });
        if (!answer.isJson()) {
            LinePrinter.lines(out(), MEANING);
        }
        answer.printText(out(), "Nothing was changed. To do this, run it again with --yes.");
        return ExitCode.OK;
    }

    private int upgrade(Raft raft, ClusterView view, UpgradePlan plan) {
        int exitCode = ExitCode.OK;
        for (GroupId group : plan.due()) {
            MembershipOutcome outcome = raft.operations()
                    .changeMembers(
                            group.value(),
                            MembershipChange.NONE.agreeingOn(plan.version()),
                            cluster.seconds("--wait", waitSeconds))
                    .toCompletableFuture()
                    .join();
            boolean isDone = outcome.result() == MembershipOutcome.Result.DONE;
            tell(
                    group,
                    StatusTable.inWords(outcome.result()),
                    isDone ? plan.version() : UpgradePlan.agreed(view, group),
                    outcome.reason());
            if (isDone) {
                answer.printText(out(), group + " has agreed on version " + plan.version() + ".");
            } else {
                complain(group + " has not agreed on version " + plan.version() + " yet. " + outcome.reason()
                        + " Run the same command again.");
                exitCode =
                        outcome.result() == MembershipOutcome.Result.NOT_LEADER ? ExitCode.NO_LEADER : ExitCode.FAILED;
            }
        }
        return exitCode;
    }

    private void tell(GroupId group, String result, int agreed, String reason) {
        answer.printJson(
                out(),
                () -> new JsonLine()
                        .put("group", group)
                        .put("result", result)
                        .put("agreed_version", agreed)
                        .put("reason", reason));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
