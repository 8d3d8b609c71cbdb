package org.uitto.laboratory.demo;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.faults.InducedFaults;
import org.uitto.tools.clusterpage.PageAction;
import org.uitto.tools.clusterpage.PageActions;

/** Injects the faults requested on the demo's page, and tracks those that are active. Thread-safe. */
final class ManualFaults implements PageActions {
    /**
     * Shorter than the leader's retransmission timeout, so that the page shows the latency instead of retransmissions.
     */
    private static final Duration SLOW_BY = Duration.ofMillis(250);

    private final LocalCluster cluster;
    private final List<String> links;
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    // The active faults.
    private final Set<String> killed = new TreeSet<>();
    private final Set<String> paused = new TreeSet<>();
    private final Set<String> cut = new TreeSet<>();
    private final Set<String> slow = new TreeSet<>();
    private boolean closed;

    ManualFaults(LocalCluster cluster) {
        this.cluster = cluster;
        List<String> nodes = cluster.nodes();
        this.links = nodes.stream()
                .flatMap(from ->
                        nodes.stream().filter(to -> from.compareTo(to) < 0).map(to -> from + " " + to))
                .toList();
    }

    @Override
    public String why() {
        return "Three nodes hold three copies of the data. Break one of them and watch the others take over;"
                + " with two of three down the cluster is unavailable, but loses nothing.";
    }

    @Override
    public synchronized List<PageAction> offered() {
        List<String> alive = closed ? List.of() : nodes(node -> cluster.isRunning(node) && !paused.contains(node));
        return List.of(
                new PageAction(
                        "kill",
                        "Kill",
                        "Kills the node's process immediately (kill -9); if it was the leader, the others elect"
                                + " a new one in about a second.",
                        closed ? List.of() : nodes(cluster::isRunning)),
                new PageAction(
                        "restart",
                        "Restart",
                        "Restarts the node from its data on disk; the leader then sends it the entries that it missed.",
                        closed ? List.of() : nodes(node -> !cluster.isRunning(node))),
                new PageAction(
                        "pause",
                        "Pause",
                        "Suspends the node, as if its machine had frozen; the others cannot distinguish that from a crash.",
                        alive),
                new PageAction(
                        "resume",
                        "Resume",
                        "Resumes the node, which finds that it is out of date and catches up.",
                        closed ? List.of() : List.copyOf(paused)),
                new PageAction(
                        "isolate",
                        "Isolate",
                        "Drops all messages between the node and the others: it cannot win an election alone, and if it"
                                + " was the leader, it cannot commit and steps down.",
                        alive.stream()
                                .filter(node -> !cut.containsAll(linksOf(node)))
                                .toList()),
                new PageAction(
                        "rejoin",
                        "Reconnect",
                        "The node can reach all others again, and catches up.",
                        alive.stream()
                                .filter(node -> linksOf(node).stream().anyMatch(cut::contains))
                                .toList()),
                new PageAction(
                        "slow",
                        "Slow disk",
                        "Delays each write to the node's log by 250 ms. Clients hardly notice, because an entry is committed once the other two"
                                + " nodes have it on disk.",
                        alive.stream().filter(node -> !slow.contains(node)).toList()),
                new PageAction(
                        "fast",
                        "Restore disk",
                        "Removes the delay from the node's log.",
                        alive.stream().filter(slow::contains).toList()),
                new PageAction(
                        "cut",
                        "Cut",
                        "Drops all messages between these two nodes; both still reach the third, so one leader remains.",
                        closed
                                ? List.of()
                                : links.stream()
                                        .filter(link -> !cut.contains(link))
                                        .toList()),
                new PageAction(
                        "mend",
                        "Restore",
                        "Restores the link between these two nodes.",
                        closed ? List.of() : List.copyOf(cut)));
    }

    private List<String> nodes(Predicate<String> which) {
        return cluster.nodes().stream().filter(which).toList();
    }

    private List<String> linksOf(String node) {
        return links.stream().filter(link -> endpoints(link).contains(node)).toList();
    }

    private static List<String> endpoints(String link) {
        return List.of(link.split(" "));
    }

    @Override
    public CompletionStage<String> perform(String action, String target, String group) {
        return CompletableFuture.supplyAsync(() -> perform(action, target));
    }

    private synchronized String perform(String action, String target) {
        boolean isOffered = offered().stream()
                .anyMatch(offer -> offer.id().equals(action) && offer.targets().contains(target));
        if (!isOffered) {
            throw new IllegalStateException(
                    closed
                            ? "The demo is shutting down."
                            : "This action is not available for " + target + " now; it may already have been applied.");
        }
        String outcome = apply(action, target);
        messages.add("from the page: " + outcome);
        return outcome;
    }

    private String apply(String action, String target) {
        return switch (action) {
            case "kill" -> {
                cluster.kill(target);
                killed.add(target);
                paused.remove(target);
                slow.remove(target);
                yield "Node " + target + " was killed.";
            }
            case "restart" -> {
                start(target);
                yield "Node " + target + " is starting.";
            }
            case "pause" -> {
                cluster.pause(target);
                paused.add(target);
                yield "Node " + target + " is paused.";
            }
            case "resume" -> {
                cluster.resume(target);
                paused.remove(target);
                yield "Node " + target + " is resumed.";
            }
            case "isolate" -> {
                linksOf(target).forEach(this::cutLink);
                yield "Node " + target + " is cut off.";
            }
            case "rejoin" -> {
                linksOf(target).forEach(this::healLink);
                yield "Node " + target + " is connected again.";
            }
            case "slow" -> {
                cluster.sendLine(target, InducedFaults.slow(SLOW_BY));
                slow.add(target);
                yield "The disk of node " + target + " is slow.";
            }
            case "fast" -> {
                cluster.sendLine(target, InducedFaults.slow(Duration.ZERO));
                slow.remove(target);
                yield "The disk of node " + target + " is back to normal.";
            }
            case "cut" -> {
                cutLink(target);
                yield "The link between " + target.replace(" ", " and ") + " is cut.";
            }
            default -> {
                healLink(target);
                yield "The link between " + target.replace(" ", " and ") + " is restored.";
            }
        };
    }

    private void start(String node) {
        cluster.start(node);
        killed.remove(node);
        // A new process must be told which links are cut.
        linksOf(node).stream().filter(cut::contains).forEach(link -> sendLinkState(node, link, true));
    }

    private void cutLink(String link) {
        cut.add(link);
        endpoints(link).forEach(node -> sendLinkState(node, link, true));
    }

    private void healLink(String link) {
        cut.remove(link);
        endpoints(link).forEach(node -> sendLinkState(node, link, false));
    }

    private void sendLinkState(String node, String link, boolean isCut) {
        String other = endpoints(link).get(endpoints(link).getFirst().equals(node) ? 1 : 0);
        String address = cluster.contact(other);
        cluster.sendLine(node, isCut ? InducedFaults.cut(address) : InducedFaults.heal(address));
    }

    /** Passes the actions performed since the last call to {@code log}. */
    void drainMessages(Consumer<String> log) {
        for (String line = messages.poll(); line != null; line = messages.poll()) {
            log.accept(line);
        }
    }

    /** Returns whether no fault is active. */
    synchronized boolean isHealed() {
        return Stream.of(killed, paused, cut, slow).allMatch(Set::isEmpty);
    }

    /** Undoes all active faults and disables further actions. */
    synchronized void close() {
        closed = true;
        List.copyOf(paused).forEach(node -> apply("resume", node));
        List.copyOf(cut).forEach(this::healLink);
        List.copyOf(slow).forEach(node -> apply("fast", node));
        List.copyOf(killed).forEach(this::start);
    }
}
