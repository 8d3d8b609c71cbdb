package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.uitto.Operations;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/**
 * Gives random commands of an operator to a cluster that grows, shrinks and replaces its first members, whose settings
 * stay as they are. After each command it checks three rules:
 *
 * <ul>
 *   <li>the type has no fewer voters or zones than before, unless the command was to remove some;
 *   <li>the type has all acknowledged writes, or refuses to serve after it has lost its first group;
 *   <li>a command that was refused or cancelled succeeds when it is repeated after the remedy, from a new process.
 * </ul>
 */
final class MoveSimulation {
    private static final Duration LONG = Duration.ofMinutes(3);
    private static final int COMMAND_COUNT = 7;
    private static final int MAX_REPEATS = 3;
    private static final List<String> IDS = List.of("anna", "bert", "carl");

    private final NotebookCluster cluster;
    private final SeededRandom random;
    private final List<NodeId> initial;
    private final List<NodeId> running = new ArrayList<>();
    private final List<NodeId> spare;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> choices = new TreeSet<>();
    private int releaseCount;

    private MoveSimulation(long seed) {
        cluster = NotebookCluster.stopped(seed, 12);
        random = cluster.world().random("commands");
        initial = cluster.nodes().subList(0, random.chance(0.5) ? 1 : 3);
        spare = new ArrayList<>(
                cluster.nodes().subList(initial.size(), cluster.nodes().size()));
    }

    /** Runs a seed, and returns the names of what it has done. */
    static Set<String> run(long seed) {
        return new MoveSimulation(seed).run();
    }

    private Set<String> run() {
        Config defaults = cluster.system().system().settings().config();
        cluster.hostsNeighbor = true;
        cluster.settings()
                .initialVersion(ProtocolVersion.PRESENT)
                .diskStoreChance(random.below(3) / 2.0)
                .bootstrapDelay(defaults.getDuration("uitto.raft.bootstrap-delay"))
                .repair(node -> new RepairSettings(Optional.of(zoneOf(node)), false, Duration.ofMinutes(5)));
        cluster.release("first", cluster.nodes());
        running.addAll(initial);
        running.forEach(this::start);
        checkData();
        for (int left = COMMAND_COUNT; left > 0; left--) {
            Set<NodeId> before = voters();
            int choice = random.below(8);
            if (choice == 0 && running.size() > 1) {
                shrink();
            } else {
                if (choice <= 2 && running.size() < 5 && spare.size() > 3) {
                    grow();
                } else if (choice == 3 && spare.size() > 2) {
                    replaceOldestNode();
                } else {
                    move(any(List.of(Optional.of("main"), Optional.of("log" + left), Optional.<String>empty())));
                }
                checkVoters(before);
            }
            checkData();
        }
        if (random.chance(0.5)) {
            loseFirstGroup();
        } else {
            split();
        }
        return choices;
    }

    private void note(String choice) {
        choices.add(choice);
        cluster.world().trace().add(choice + " with " + running);
    }

    private <T> T any(List<T> candidates) {
        return candidates.get(random.below(candidates.size()));
    }

    private String zoneOf(NodeId node) {
        return "zone" + cluster.nodes().indexOf(node) % 3;
    }

    /** A first member keeps its list of members, and any other node has the others as contact points. */
    private void start(NodeId node) {
        cluster.restart(
                node,
                initial.contains(node)
                        ? initial
                        : running.stream().filter(other -> !other.equals(node)).toList());
    }

    private Operations operator() {
        return cluster.startOperator(running).raft().operations();
    }

    /** Returns a new process, as that of a command is. */
    private SimulatedEntityType<Notebook.Command> newClient() {
        cluster.restart(CLIENT, running);
        return cluster.client();
    }

    private List<String> groups() {
        Set<String> groups = new TreeSet<>();
        Operations operator = operator();
        running.forEach(node -> cluster.join(operator.groups(SimulatedCluster.addressOf(node), TIMEOUT)).stream()
                .filter(group -> cluster.leaderOf(group).isPresent())
                .forEach(group -> groups.add(group.value())));
        return List.copyOf(groups);
    }

    private Set<NodeId> votersOf(String group) {
        String leader =
                SimulatedCluster.addressOf(cluster.leaderOf(new GroupId(group)).orElseThrow());
        return cluster.join(operator().status(group, leader, TIMEOUT))
                .group()
                .configuration()
                .voters();
    }

    /** Returns the Raft group that has the entities. */
    private String owner() {
        GroupLayout layout = cluster.join(newClient().layout(LONG));
        int number = layout.ownerOf(0);
        return layout.splits().stream()
                .filter(split -> split.number() == number)
                .flatMap(split -> split.log().stream())
                .findFirst()
                .orElse(GroupLayout.nameOf(Notebook.KEY, number));
    }

    private Set<NodeId> voters() {
        cluster.settle();
        return votersOf(owner());
    }

    private void checkVoters(Set<NodeId> before) {
        Set<NodeId> after = voters();
        assertTrue(
                after.size() >= before.size() && zoneCount(after) >= zoneCount(before),
                "The type had the voters " + before + ", and has " + after);
    }

    private long zoneCount(Set<NodeId> nodes) {
        return nodes.stream().map(this::zoneOf).distinct().count();
    }

    private void checkData() {
        cluster.settle();
        cluster.settle();
        newClient();
        lines.add("line" + lines.size());
        cluster.write(IDS, lines.getLast());
        IDS.forEach(id -> assertEquals(String.join(" ", lines), cluster.show(id)));
    }

    private void change(String group, MembershipChange change) {
        MembershipOutcome outcome = cluster.join(operator().changeMembers(group, change, LONG));
        assertEquals(MembershipOutcome.Result.DONE, outcome.result(), group + ": " + outcome);
    }

    private void addAll(String group) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : running) {
            change = change.adding(node, SimulatedCluster.memberAt(node));
        }
        change(group, change);
    }

    private void join(NodeId node) {
        spare.remove(node);
        running.add(node);
        start(node);
        cluster.settle();
    }

    /** Adds two nodes to all groups or, so that some log has too few voters, only to those of the type. */
    private void grow() {
        note("GROW");
        join(spare.getFirst());
        join(spare.getFirst());
        Set<String> ofType = new TreeSet<>(List.of(owner(), Notebook.KEY.group()));
        (random.chance(0.5) ? groups() : ofType).forEach(this::addAll);
    }

    private void shrink() {
        note("SHRINK");
        groups().forEach(this::addAll);
        for (int left = 2; left > 0; left--) {
            NodeId leaving = any(running);
            groups().forEach(group -> change(group, MembershipChange.NONE.removing(leaving)));
            running.remove(leaving);
            cluster.wipe(leaving);
            cluster.world().runFor(Duration.ofSeconds(30));
            cluster.join(operator().nodes().forget(leaving, TIMEOUT));
        }
    }

    private void replaceOldestNode() {
        NodeId leaving = running.getFirst();
        note(initial.contains(leaving) ? "REPLACE A FIRST MEMBER" : "REPLACE");
        join(spare.stream()
                .filter(node -> zoneOf(node).equals(zoneOf(leaving)))
                .findFirst()
                .orElse(spare.getFirst()));
        if (running.stream()
                        .filter(node -> zoneOf(node).equals(zoneOf(leaving)))
                        .count()
                > 1) {
            cluster.join(operator().retireNodes(Set.of(leaving), TIMEOUT, LONG, _ -> {}));
            running.remove(leaving);
            cluster.wipe(leaving);
        } else {
            join(spare.getFirst()); // No node of its zone is left, so the cluster grows instead.
        }
    }

    private String outcomeOf(CompletionStage<?> command) {
        return cluster.join(command.handle((_, failure) -> failure == null ? "" : failure.toString()));
    }

    private void repeatUntilDone(Supplier<CompletionStage<?>> command) {
        String outcome = "";
        for (int left = MAX_REPEATS; left > 0; left--) {
            cluster.settle();
            outcome = outcomeOf(command.get());
            if (outcome.isEmpty()) {
                return;
            }
        }
        throw new AssertionError("A repeated command has failed: " + outcome);
    }

    private void move(Optional<String> log) {
        note(log.isEmpty() ? "MOVE OUT" : groups().contains("shared-" + log.get()) ? "MOVE IN" : "MOVE TO A NEW LOG");
        Set<NodeId> voters = voters();
        int fault = random.below(4);
        // A node loses its disk only if all groups have other voters that form a majority.
        boolean isRedundant =
                groups().stream().allMatch(group -> votersOf(group).size() >= 3)
                        && (initial.size() >= 3 && !choices.contains("SHRINK"));
        if (fault == 0 && voters.size() > 1) {
            moveDuringARollout(log, any(List.copyOf(voters)));
        } else {
            CompletableFuture<?> moved = newClient().move(log, LONG).toCompletableFuture();
            cluster.world().runFor(Duration.ofMillis(random.between(1, random.chance(0.5) ? 600 : 4_000)));
            if (fault >= 2) {
                crash(any(running), fault == 3 && isRedundant);
            }
            String outcome = outcomeOf(moved);
            assertTrue(outcome.isEmpty() || fault >= 2 || outcome.contains("than the type"), outcome);
        }
        repeatUntilDone(() -> moveWithRemedy(log));
        String owner = owner();
        assertTrue(log.map(name -> owner.equals("shared-" + name)).orElse(owner.startsWith("entities")), owner);
    }

    private CompletionStage<?> moveWithRemedy(Optional<String> log) {
        if (outcomeOf(newClient().move(log, LONG)).contains("than the type")) {
            note("TOO FEW VOTERS");
            addAll("shared-" + log.orElseThrow());
        }
        return newClient().move(log, LONG);
    }

    private void moveDuringARollout(Optional<String> log, NodeId updated) {
        String release = "release" + ++releaseCount;
        cluster.release(release, cluster.nodes());
        start(updated);
        cluster.settle();
        String before = owner();
        String outcome = outcomeOf(newClient().move(log, LONG));
        if (outcome.contains("runs another release")) {
            note("MOVE CANCELLED");
        } else {
            assertTrue(outcome.isEmpty() || outcome.contains("than the type"), outcome);
        }
        assertEquals(before, owner());
        running.forEach(this::start);
    }

    private void crash(NodeId victim, boolean losesDisk) {
        note(losesDisk ? "LOST DISK" : "KILL");
        if (losesDisk) {
            cluster.wipe(victim);
        }
        cluster.world().node(victim).kill();
        cluster.world().runFor(Duration.ofMillis(random.between(1, 3_000)));
        start(victim);
    }

    /** The new group cannot bootstrap while a voter is down. */
    private void split() {
        move(Optional.empty());
        Set<NodeId> voters = voters();
        if (voters.size() >= 3) {
            CompletableFuture<?> split = newClient().split(512, LONG).toCompletableFuture();
            NodeId victim = any(List.copyOf(voters));
            cluster.world().node(victim).kill();
            note(outcomeOf(split).contains("cancelled") ? "SPLIT CANCELLED" : "SPLIT REFUSED");
            start(victim);
        }
        repeatUntilDone(() -> newClient().split(512, LONG));
        assertTrue(votersOf(cluster.join(newClient().split(512, LONG)).name()).containsAll(voters));
        checkData();
    }

    /** All nodes get new disks, one at a time, while their release lacks the type. Only its log is replicated then. */
    private void loseFirstGroup() {
        move(Optional.of("main"));
        if (running.size() < 3) {
            grow();
        }
        note("FIRST GROUP LOST");
        groups().forEach(this::addAll);
        cluster.hostsType = false;
        running.forEach(this::start);
        for (NodeId node : running) {
            cluster.world().runFor(Duration.ofSeconds(20));
            cluster.wipe(node);
            start(node);
        }
        cluster.world().runFor(Duration.ofSeconds(20));
        cluster.hostsType = true;
        running.forEach(this::start);
        cluster.world().runFor(Duration.ofSeconds(40));
        String shown = cluster.join(newClient()
                .read(IDS.getFirst(), Consistency.linearizable(), Notebook.Show::new, TIMEOUT)
                .exceptionally(_ -> "refused"));
        assertEquals("refused", shown);
    }
}
