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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.NearestName;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.operations.ClusterView.Replica;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code members}: who takes part in a group, and to change that while it goes on. */
@Command(
        name = "members",
        description =
                "Lists who takes part in the groups of a running cluster, or changes it while they go on. A node that is to"
                        + " come must be up, with nothing but contact points in its settings. A change waits until it is"
                        + " done; if it exits with 1 because it is under way, the group goes on with it by itself.",
        synopsisSubcommandLabel = "(list | add | remove | replace | promote)")
public final class MembersCommand {
    private static final String HEAD_OF_NODE = "NODE=HOST:PORT";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Options that all changes have. */
    static final class Changing {
        @Mixin
        private OutputFormat answer = new OutputFormat();

        @Option(
                names = "--wait",
                defaultValue = "60",
                paramLabel = "SECONDS",
                description = "How long to wait until the change is done. Default: ${DEFAULT-VALUE} s.")
        private double waitSeconds = 60;

        @Option(
                names = "--force",
                description = "Change it although the nodes that are to decide don't answer as a majority just now.")
        private boolean force;

        @Option(names = "--yes", description = "Confirm a change that removes a majority of the voters.")
        private boolean isConfirmed;

        @Parameters(
                index = "0",
                paramLabel = AllGroups.LABEL,
                converter = GroupConverter.class,
                completionCandidates = AllGroups.class,
                description = "The group; \"all\" for each group that the change applies to.")
        private GroupId group = new GroupId("none");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists the members of GROUP, or of all groups, as the log of whoever leads says.")
    int list(
            @Mixin ClusterAccess cluster,
            @Mixin OutputFormat answer,
            @Parameters(
                            arity = "0..1",
                            paramLabel = AllGroups.LABEL,
                            completionCandidates = AllGroups.class,
                            converter = GroupConverter.class,
                            description = "Only this group. Default: all.")
                    @Nullable
                    GroupId group) {
        ClusterView view = cluster.ask(raft -> ClusterView.ask(raft, cluster.timeout()));
        Collection<GroupId> groups =
                group == null || AllGroups.areMeantBy(group, view) ? view.groups() : List.of(group);
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "NODE", "PART", "CONTACT", "NOTES"));
        PrintWriter out = spec.commandLine().getOut();
        int exitCode = ExitCode.OK;
        for (GroupId each : groups) {
            Optional<Replica> leader = view.leader(each);
            if (leader.isEmpty()) {
                complain("Nobody that answers leads " + each + ". "
                        + view.absenceOf(each).orElse("Look at \"status " + each + "\"."));
                exitCode = view.replicas().isEmpty() ? ExitCode.FAILED : ExitCode.NO_LEADER;
            }
            leader.ifPresent(found -> {
                rows.addAll(rows(found, view.unheard(each)));
                MembersJson.of(found, view.unheard(each)).forEach(member -> answer.printJson(out, () -> member));
            });
        }
        StatusTable.aligned(rows).forEach(row -> answer.printText(out, row));
        if (groups.isEmpty() && !view.troubles().isEmpty()) {
            view.troubles().forEach(this::complain);
            exitCode = ExitCode.FAILED;
        }
        return exitCode;
    }

    private static List<List<String>> rows(Replica leader, Set<NodeId> unheard) {
        Configuration configuration = leader.status().group().configuration();
        return configuration.members().entrySet().stream()
                .map(entry -> List.of(
                        leader.group().value(),
                        entry.getKey().value(),
                        part(configuration, entry.getKey()),
                        entry.getValue().contact().orElse("as in the settings"),
                        entry.getKey().equals(leader.node())
                                ? "leads"
                                : unheard.contains(entry.getKey()) ? "does not answer" : ""))
                .toList();
    }

    /** What {@code node} is in the group, and is on the way to be. */
    static String part(Configuration present, NodeId node) {
        boolean stays = present.voters().contains(node);
        if (present.isJoint()) {
            boolean was = present.outgoing().contains(node);
            return stays ? (was ? "voter" : "voter, coming") : (was ? "voter, leaving" : "learner");
        }
        boolean isTarget = present.target().isEmpty() ? stays : present.target().contains(node);
        return stays ? (isTarget ? "voter" : "voter, leaving") : (isTarget ? "learner, to vote" : "learner");
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = "Adds nodes to GROUP: each gets the log first and then votes.")
    int add(
            @Mixin ClusterAccess cluster,
            @Mixin Changing changing,
            @Option(names = "--learner", description = "They are to get the log and decide nothing.") boolean learner,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = HEAD_OF_NODE,
                            converter = NewMemberArgument.Converter.class,
                            description = "The nodes, and where they are reached.")
                    List<NewMemberArgument> nodes) {
        MembershipChange change = MembershipChange.NONE;
        for (NewMemberArgument node : nodes) {
            change = learner
                    ? change.addingLearner(node.node(), node.member())
                    : change.adding(node.node(), node.member());
        }
        MembershipChange adding = change;
        return run(cluster, changing, List.of(), isMember -> adding);
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes nodes from GROUP.")
    int remove(
            @Mixin ClusterAccess cluster,
            @Mixin Changing changing,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = "NODE",
                            converter = NodeConverter.class,
                            description = "The nodes.")
                    List<NodeId> nodes) {
        return run(cluster, changing, nodes, isMember -> each(nodes, isMember, MembershipChange::removing));
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Has learners of GROUP vote, once they have the log.")
    int promote(
            @Mixin ClusterAccess cluster,
            @Mixin Changing changing,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = "NODE",
                            converter = NodeConverter.class,
                            description = "The nodes.")
                    List<NodeId> nodes) {
        return run(cluster, changing, nodes, isMember -> each(nodes, isMember, MembershipChange::promoting));
    }

    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description =
                    "Replaces nodes of GROUP by others, all in one change: none leaves before all who come have the"
                            + " log.")
    int replace(
            @Mixin ClusterAccess cluster,
            @Mixin Changing changing,
            @Parameters(
                            index = "1",
                            arity = "1..*",
                            paramLabel = "OLD=NEW=HOST:PORT",
                            converter = Replacement.Converter.class,
                            description =
                                    "Who leaves, who comes instead, and where that is reached. If it is the same node, it"
                                            + " stays, and is reached there.")
                    List<Replacement> replacements) {
        return run(
                cluster,
                changing,
                replacements.stream().map(Replacement::leaving).toList(),
                isMember -> {
                    MembershipChange change = MembershipChange.NONE;
                    for (Replacement each : replacements) {
                        if (isMember.test(each.leaving())) {
                            change = change.replacing(
                                    each.leaving(),
                                    each.newcomer().node(),
                                    each.newcomer().member());
                        }
                    }
                    return change;
                });
    }

    private interface Step {
        MembershipChange and(MembershipChange change, NodeId node);
    }

    private static MembershipChange each(List<NodeId> nodes, Predicate<NodeId> isMember, Step step) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : nodes) {
            change = isMember.test(node) ? step.and(change, node) : change;
        }
        return change;
    }

    /**
     * @param members the present members that the change is about; empty if it only adds nodes
     * @param changes gives the change for a group, restricted to the nodes that are its members
     */
    private int run(
            ClusterAccess cluster,
            Changing changing,
            List<NodeId> members,
            Function<Predicate<NodeId>, MembershipChange> changes) {
        Duration wait = cluster.seconds("--wait", changing.waitSeconds);
        GroupId group = changing.group;
        MembershipChange change = changes.apply(node -> true);
        return cluster.ask(raft -> {
            CompletableFuture<ClusterView> all = CompletableFuture.supplyAsync(
                    () -> ClusterView.ask(raft, cluster.timeout()), MembersCommand::inBackground);
            if (group.equals(AllGroups.NAME) && AllGroups.areMeantBy(group, all.join())) {
                return runForAll(raft, changing, wait, all.join(), members, changes);
            } else if (!change.removed().isEmpty()) {
                all.join(); // Asks the leaving nodes while the group still knows their addresses.
            }
            CompletableFuture<MembershipOutcome> changed = begin(raft, changing, group, change, wait, all::join);
            // A name that nobody knows is not waited for: while the one looks for a leader, the other looks for the
            // group.
            CompletableFuture<Optional<String>> unknown = all.handle((view, failure) ->
                    view != null && view.absent().isEmpty() ? view.absenceOf(group) : Optional.<String>empty());
            CompletableFuture.anyOf(
                            changed,
                            unknown.thenCompose(words -> words.isPresent()
                                    ? CompletableFuture.completedFuture(words)
                                    : changed.thenApply(outcome -> words)))
                    .join();
            if (!changed.isDone()) {
                return nobodyHas(changing, unknown.join());
            }
            String removed = change.removed().isEmpty()
                    ? ""
                    : new FormerMembers(Set.of(group), all.join()).inWords(change.removed());
            return told(changing, group, change, changed.join(), removed);
        });
    }

    private int runForAll(
            Raft raft,
            Changing changing,
            Duration wait,
            ClusterView view,
            List<NodeId> members,
            Function<Predicate<NodeId>, MembershipChange> changes) {
        Set<GroupId> done = new HashSet<>();
        Set<NodeId> removed = new TreeSet<>();
        int exitCode = AllGroups.forEach(view, members, spec.commandLine().getErr(), group -> {
            MembershipChange change = changes.apply(node -> AllGroups.mayHave(view, group, node));
            MembershipOutcome outcome =
                    begin(raft, changing, group, change, wait, () -> view).join();
            if (outcome.result() == MembershipOutcome.Result.DONE) {
                done.add(group);
                removed.addAll(change.removed());
            }
            return told(changing, group, change, outcome, "");
        });
        if (!removed.isEmpty()) {
            changing.answer.printText(
                    spec.commandLine().getOut(),
                    new FormerMembers(done, view).inWords(removed).strip());
        }
        return exitCode;
    }

    private CompletableFuture<MembershipOutcome> begin(
            Raft raft,
            Changing changing,
            GroupId group,
            MembershipChange change,
            Duration wait,
            Supplier<ClusterView> view) {
        Optional<String> unconfirmed = changing.isConfirmed || change.removed().isEmpty()
                ? Optional.empty()
                : new GroupVerdicts(view.get()).majorityRemoval(group, change);
        if (unconfirmed.isPresent()) {
            return CompletableFuture.completedFuture(new MembershipOutcome(
                    MembershipOutcome.Result.REFUSED, view.get().members(group), unconfirmed.get()));
        }
        try {
            return raft.operations()
                    .changeMembers(group.value(), changing.force ? change.byForce() : change, wait)
                    .toCompletableFuture();
        } catch (IllegalArgumentException e) { // An address is none.
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "uitto-cluster-view");
        thread.setDaemon(true);
        thread.start();
    }

    private int nobodyHas(Changing changing, Optional<String> words) {
        GroupId group = changing.group;
        tell(changing, group, MembershipOutcome.of(MembershipOutcome.Result.NOT_LEADER, words.orElse("")));
        complain("Nobody that answers leads " + group + ". " + words.orElse("") + " Nothing has changed.");
        return ExitCode.NO_LEADER;
    }

    private void tell(Changing changing, GroupId group, MembershipOutcome outcome) {
        changing.answer.printJson(spec.commandLine().getOut(), () -> MembersJson.of(group, outcome));
    }

    /** @param removed printed after a change that is done: what may become of the nodes that were removed */
    private int told(
            Changing changing, GroupId group, MembershipChange change, MembershipOutcome outcome, String removed) {
        tell(changing, group, outcome);
        String which = group.equals(changing.group) ? "" : group + ": ";
        switch (outcome.result()) {
            case DONE -> changing.answer.printText(spec.commandLine().getOut(), done(group, change, outcome) + removed);
            case UNDER_WAY ->
                complain("Begun, and not done yet; " + group + " goes on with it by itself. " + outcome.reason()
                        + " Look at \"members list " + group + "\".");
            case REFUSED, BUSY ->
                complain(which + "Refused, and nothing has changed: " + outcome.reason() + nearest(change, outcome));
            case LOST -> complain(outcome.reason());
            case NOT_LEADER -> complain(outcome.reason() + " Nothing has changed. Look at \"status " + group + "\".");
        }
        return switch (outcome.result()) {
            case DONE -> ExitCode.OK;
            case NOT_LEADER -> ExitCode.NO_LEADER;
            case UNDER_WAY, REFUSED, BUSY, LOST -> ExitCode.FAILED;
        };
    }

    /** Who is likely to be meant by a node that is to leave or to vote, and is no member. */
    private static String nearest(MembershipChange change, MembershipOutcome outcome) {
        List<String> members = outcome.configuration().stream()
                .flatMap(configuration -> configuration.members().keySet().stream())
                .map(NodeId::value)
                .toList();
        Stream<NodeId> promoted = change.voters().keySet().stream()
                .filter(node -> Member.UNKNOWN.equals(change.voters().get(node)));
        return Stream.concat(change.removed().stream(), promoted)
                .filter(node -> !members.contains(node.value()))
                .map(node -> NearestName.didYouMean(node.value(), members))
                .findFirst()
                .orElse("");
    }

    private static String done(GroupId group, MembershipChange change, MembershipOutcome outcome) {
        String members = outcome.configuration().map(Configuration::toString).orElse("as they were to be");
        String moved = change.removed().isEmpty()
                ? change.voters().entrySet().stream()
                        .flatMap(voter -> voter.getValue().contact().stream()
                                .map(contact -> " " + voter.getKey() + " is reached at " + contact + "."))
                        .collect(Collectors.joining())
                : "";
        return "The voters of " + group + " are " + members + "." + moved;
    }

    private void complain(String words) {
        spec.commandLine().getErr().println(words);
    }
}
