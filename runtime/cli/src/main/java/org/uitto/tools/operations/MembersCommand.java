package org.uitto.tools.operations;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.text.internal.NameSuggester;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.operations.ArgumentTypes.NewMember;
import org.uitto.tools.operations.ArgumentTypes.Replacement;
import org.uitto.tools.operations.ClusterView.Replica;
import org.uitto.tools.terminal.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code members}: lists the members of a group, or changes them online. */
@Command(
        name = "members",
        description =
                "Lists the members of the groups of a running cluster, or changes them without downtime. A new node must be running, with only contact points in its configuration. A change waits until it is done; if it exits with 1 because it is still in progress, the group completes it on its own.",
        synopsisSubcommandLabel = "(list | add | remove | replace | promote)")
public final class MembersCommand {
    private static final String NODE_LABEL = "NODE=HOST:PORT";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** The options that all membership changes share. */
    static final class ChangeOptions {
        @Mixin
        private OutputFormat format = new OutputFormat();

        @Option(
                names = "--wait",
                defaultValue = "60",
                paramLabel = "SECONDS",
                description = "How long to wait until the change is done. Default: ${DEFAULT-VALUE} s.")
        private double waitSeconds = 60;

        @Option(
                names = "--force",
                description = "Make the change even if a majority of the new voters does not respond.")
        private boolean force;

        @Option(names = "--yes", description = "Confirm a change that removes a majority of the voters.")
        private boolean isConfirmed;

        @Parameters(
                index = "0",
                paramLabel = AllGroupsArgument.LABEL,
                completionCandidates = AllGroupsArgument.class,
                description = "The group; \"all\" for each group that the change applies to.")
        private GroupId group = new GroupId("none");
    }

    @Command(
            name = "list",
            description = "Lists the members of GROUP, or of all groups, according to the leader's log.")
    int list(
            @Mixin ClusterOptions cluster,
            @Mixin OutputFormat format,
            @Parameters(
                            arity = "0..1",
                            paramLabel = AllGroupsArgument.LABEL,
                            completionCandidates = AllGroupsArgument.class,
                            description = "Only this group. Default: all.")
                    @Nullable
                    GroupId group) {
        ClusterView view = cluster.withClient(raft -> ClusterView.query(raft, cluster.timeout()));
        Collection<GroupId> groups = group == null || AllGroupsArgument.areMeantBy(group, view)
                ? view.groups()
                : List.of(view.groupOf(group));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "NODE", "PART", "CONTACT", "NOTES"));
        PrintWriter out = spec.commandLine().getOut();
        int exitCode = ExitCode.OK;
        for (GroupId each : groups) {
            Optional<Replica> leader = view.leader(each);
            if (leader.isEmpty()) {
                printError("No responding node leads " + each + ". "
                        + view.notFoundMessage(each).orElse("See \"status " + each + "\"."));
                exitCode = view.replicas().isEmpty() ? ExitCode.FAILED : ExitCode.NO_LEADER;
            }
            leader.ifPresent(found -> {
                rows.addAll(rows(found, view.unresponsiveMembers(each)));
                MembersJson.of(found, view.unresponsiveMembers(each))
                        .forEach(member -> format.printJson(out, () -> member));
            });
        }
        TextTable.aligned(rows).forEach(row -> format.printText(out, row));
        if (groups.isEmpty() && !view.problems().isEmpty()) {
            view.problems().forEach(this::printError);
            exitCode = ExitCode.FAILED;
        }
        return exitCode;
    }

    private static List<List<String>> rows(Replica leader, Set<NodeId> unresponsive) {
        Configuration configuration = leader.configuration();
        return configuration.members().entrySet().stream()
                .map(entry -> List.of(
                        leader.group().value(),
                        entry.getKey().value(),
                        roleText(configuration, entry.getKey()),
                        entry.getValue().contact().orElse("as configured"),
                        entry.getKey().equals(leader.node())
                                ? "leads"
                                : unresponsive.contains(entry.getKey()) ? "does not respond" : ""))
                .toList();
    }

    /**
     * Returns the member's role, and the change in progress if there is one. The JSON values are derived from this
     * text.
     */
    static String roleText(Configuration current, NodeId node) {
        boolean stays = current.voters().contains(node);
        if (current.isJoint()) {
            boolean was = current.outgoing().contains(node);
            return stays ? (was ? "voter" : "voter, coming") : (was ? "voter, leaving" : "learner");
        }
        boolean isTarget = current.target().isEmpty() ? stays : current.target().contains(node);
        return stays ? (isTarget ? "voter" : "voter, leaving") : (isTarget ? "learner, to vote" : "learner");
    }

    @Command(name = "add", description = "Adds nodes to GROUP. Each catches up as a learner, and then becomes a voter.")
    int add(
            @Mixin ClusterOptions cluster,
            @Mixin ChangeOptions options,
            @Option(names = "--learner", description = "Add them as learners, which receive the log but do not vote.")
                    boolean learner,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = NODE_LABEL,
                            description = "The nodes to add, with their addresses.")
                    List<NewMember> nodes) {
        MembershipChange change = MembershipChange.NONE;
        for (NewMember node : nodes) {
            change = learner
                    ? change.addingLearner(node.node(), node.member())
                    : change.adding(node.node(), node.member());
        }
        MembershipChange adding = change;
        return run(cluster, options, List.of(), _ -> adding);
    }

    @Command(name = "remove", description = "Removes nodes from GROUP.")
    int remove(
            @Mixin ClusterOptions cluster,
            @Mixin ChangeOptions options,
            @Parameters(index = "1", arity = "1..*", paramLabel = "NODE", description = "The nodes to remove.")
                    List<NodeId> nodes) {
        return run(cluster, options, nodes, isMember -> each(nodes, isMember, MembershipChange::removing));
    }

    @Command(name = "promote", description = "Promotes learners of GROUP to voters, once they have caught up.")
    int promote(
            @Mixin ClusterOptions cluster,
            @Mixin ChangeOptions options,
            @Parameters(index = "1", arity = "1..*", paramLabel = "NODE", description = "The learners to promote.")
                    List<NodeId> nodes) {
        return run(cluster, options, nodes, isMember -> each(nodes, isMember, MembershipChange::promoting));
    }

    @Command(
            name = "replace",
            description =
                    "Replaces nodes of GROUP in one change. No node is removed before all new ones have caught up.")
    int replace(
            @Mixin ClusterOptions cluster,
            @Mixin ChangeOptions options,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = "OLD=NEW=HOST:PORT",
                            description =
                                    "The old node, the new node, and the new node's address. If both are the same node, only its address changes.")
                    List<Replacement> replacements) {
        return run(
                cluster,
                options,
                replacements.stream().map(Replacement::leaving).toList(),
                isMember -> {
                    MembershipChange change = MembershipChange.NONE;
                    for (Replacement each : replacements) {
                        if (isMember.test(each.leaving())) {
                            change = change.replacing(
                                    each.leaving(),
                                    each.newMember().node(),
                                    each.newMember().member());
                        }
                    }
                    return change;
                });
    }

    private static MembershipChange each(
            List<NodeId> nodes,
            Predicate<NodeId> isMember,
            BiFunction<MembershipChange, NodeId, MembershipChange> step) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : nodes) {
            change = isMember.test(node) ? step.apply(change, node) : change;
        }
        return change;
    }

    /**
     * Runs a change, and returns the exit code.
     *
     * @param members the current members that the change affects; empty if it only adds nodes
     * @param changes returns the change for a group, restricted to the nodes that are its members
     */
    private int run(
            ClusterOptions cluster,
            ChangeOptions options,
            List<NodeId> members,
            Function<Predicate<NodeId>, MembershipChange> changes) {
        Duration wait = cluster.seconds("--wait", options.waitSeconds);
        MembershipChange change = changes.apply(_ -> true);
        return cluster.withClient(raft -> {
            CompletableFuture<ClusterView> all = CompletableFuture.supplyAsync(
                    () -> ClusterView.query(raft, cluster.timeout()),
                    Thread.ofPlatform().daemon().name("uitto-cluster-view")::start);
            GroupId group = SliceOwners.typeOf(options.group.value()).isPresent()
                    ? all.join().groupOf(options.group)
                    : options.group;
            if (group.equals(AllGroupsArgument.NAME) && AllGroupsArgument.areMeantBy(group, all.join())) {
                return runForAll(raft, options, wait, all.join(), members, changes);
            } else if (!change.removed().isEmpty()) {
                all.join(); // Asks the leaving nodes while the group still knows their addresses.
            }
            CompletableFuture<MembershipOutcome> changed = startChange(raft, options, group, change, wait, all::join);
            // Looks up the group while the change looks for a leader, so that an unknown name fails without waiting for
            // the timeout.
            CompletableFuture<Optional<String>> unknown =
                    all.handle((view, _) -> view != null && view.unresponsive().isEmpty()
                            ? view.notFoundMessage(group)
                            : Optional.<String>empty());
            CompletableFuture.anyOf(
                            changed,
                            unknown.thenCompose(message -> message.isPresent()
                                    ? CompletableFuture.completedFuture(message)
                                    : changed.thenApply(_ -> message)))
                    .join();
            if (!changed.isDone()) {
                return reportUnknownGroup(options, unknown.join());
            }
            String removed = change.removed().isEmpty()
                    ? ""
                    : new FormerMembers(Set.of(group), all.join()).advice(change.removed());
            return report(options, group, change, changed.join(), removed);
        });
    }

    private int runForAll(
            Raft raft,
            ChangeOptions options,
            Duration wait,
            ClusterView view,
            List<NodeId> members,
            Function<Predicate<NodeId>, MembershipChange> changes) {
        Set<GroupId> done = new HashSet<>();
        Set<NodeId> removed = new TreeSet<>();
        int exitCode =
                AllGroupsArgument.forEach(view, members, spec.commandLine().getErr(), group -> {
                    MembershipChange change = changes.apply(node -> AllGroupsArgument.mayHave(view, group, node));
                    MembershipOutcome outcome = startChange(raft, options, group, change, wait, () -> view)
                            .join();
                    if (outcome.result() == MembershipOutcome.Result.DONE) {
                        done.add(group);
                        removed.addAll(change.removed());
                    }
                    return report(options, group, change, outcome, "");
                });
        if (!removed.isEmpty()) {
            options.format.printText(
                    spec.commandLine().getOut(),
                    new FormerMembers(done, view).advice(removed).strip());
        }
        return exitCode;
    }

    private CompletableFuture<MembershipOutcome> startChange(
            Raft raft,
            ChangeOptions options,
            GroupId group,
            MembershipChange change,
            Duration wait,
            Supplier<ClusterView> view) {
        Optional<String> unconfirmed = options.isConfirmed || change.removed().isEmpty()
                ? Optional.empty()
                : new GroupHealthChecks(view.get()).majorityRemoval(group, change);
        if (unconfirmed.isPresent()) {
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    MembershipOutcome.Result.REFUSED, view.get().members(group), unconfirmed.get()));
        }
        try {
            return raft.operations()
                    .changeMembers(group.value(), options.force ? change.byForce() : change, wait)
                    .toCompletableFuture();
        } catch (IllegalArgumentException e) { // An address is invalid.
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private int reportUnknownGroup(ChangeOptions options, Optional<String> message) {
        GroupId group = options.group;
        printJson(options, group, MembershipOutcome.of(MembershipOutcome.Result.NOT_LEADER, message.orElse("")));
        printError("No responding node leads " + group + ". " + message.orElse("") + " Nothing has changed.");
        return ExitCode.NO_LEADER;
    }

    private void printJson(ChangeOptions options, GroupId group, MembershipOutcome outcome) {
        options.format.printJson(spec.commandLine().getOut(), () -> MembersJson.of(group, outcome));
    }

    /**
     * Prints the outcome, and returns the exit code.
     *
     * @param removed the advice about removed nodes, printed if the change is done
     */
    private int report(
            ChangeOptions options, GroupId group, MembershipChange change, MembershipOutcome outcome, String removed) {
        printJson(options, group, outcome);
        String which = group.equals(options.group) ? "" : group + ": ";
        switch (outcome.result()) {
            case DONE -> options.format.printText(spec.commandLine().getOut(), done(group, change, outcome) + removed);
            case UNDER_WAY ->
                printError("Still in progress; " + group + " completes the change on its own. " + outcome.reason()
                        + " See \"members list " + group + "\".");
            case REFUSED, BUSY ->
                printError(
                        which + "Refused, and nothing has changed: " + outcome.reason() + suggestion(change, outcome));
            case LOST -> printError(outcome.reason());
            case NOT_LEADER -> printError(outcome.reason() + " Nothing has changed. See \"status " + group + "\".");
        }
        return switch (outcome.result()) {
            case DONE -> ExitCode.OK;
            case NOT_LEADER -> ExitCode.NO_LEADER;
            case UNDER_WAY, REFUSED, BUSY, LOST -> ExitCode.FAILED;
        };
    }

    /** Suggests a member's name if a node to remove or promote is not a member. */
    private static String suggestion(MembershipChange change, MembershipOutcome outcome) {
        List<String> members = outcome.configuration().stream()
                .flatMap(configuration -> configuration.members().keySet().stream())
                .map(NodeId::value)
                .toList();
        Stream<NodeId> promoted = change.voters().keySet().stream()
                .filter(node -> Member.UNKNOWN.equals(change.voters().get(node)));
        return Stream.concat(change.removed().stream(), promoted)
                .filter(node -> !members.contains(node.value()))
                .map(node -> NameSuggester.didYouMean(node.value(), members))
                .findFirst()
                .orElse("");
    }

    private static String done(GroupId group, MembershipChange change, MembershipOutcome outcome) {
        String members = outcome.configuration().map(Configuration::toString).orElse("as requested");
        String moved = change.removed().isEmpty()
                ? change.voters().entrySet().stream()
                        .flatMap(voter -> voter.getValue().contact().stream()
                                .map(contact -> " The address of " + voter.getKey() + " is " + contact + "."))
                        .collect(Collectors.joining())
                : "";
        return "The voters of " + group + " are " + members + "." + moved;
    }

    private void printError(String message) {
        spec.commandLine().getErr().println(message);
    }
}
