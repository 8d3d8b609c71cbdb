package org.uitto.laboratory.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A pattern of cut links, chosen before the leader is known. Clients can still reach every node. */
public sealed interface Topology {
    /** A directed link whose packets are dropped. */
    record Link(String from, String to) {}

    /**
     * The links to cut.
     *
     * @param nodes the nodes that are cut off
     */
    record Links(Set<Link> cut, List<String> nodes, String description) {
        public Links {
            cut = Set.copyOf(cut);
            nodes = List.copyOf(nodes);
        }
    }

    /** Resolves the pattern for {@code nodes} and their current {@code leader}. */
    Links of(List<String> nodes, Optional<String> leader);

    /** {@code victims} on one side, all others on the other. */
    record Halves(Victims victims) implements Topology {
        @Override
        public Links of(List<String> nodes, Optional<String> leader) {
            List<String> side = victims.among(nodes, leader);
            List<String> others =
                    nodes.stream().filter(node -> !side.contains(node)).toList();
            Set<Link> cut = both(side, others);
            return new Links(cut, side, Fault.named(side, leader) + " cut off from " + Fault.named(others, leader));
        }
    }

    /** Two sides, and one bridge node that reaches both (scenario B11 of partial partitions). */
    record Bridge(long seed) implements Topology {
        @Override
        public Links of(List<String> nodes, Optional<String> leader) {
            List<String> shuffled = new ArrayList<>(nodes);
            Collections.shuffle(shuffled, new Random(seed));
            int half = nodes.size() / 2;
            List<String> left = shuffled.subList(1, 1 + half);
            List<String> right = shuffled.subList(1 + half, nodes.size());
            return new Links(
                    both(left, right),
                    shuffled.subList(1, nodes.size()),
                    Fault.named(left, leader) + " and " + Fault.named(right, leader)
                            + " cannot reach each other, but both reach "
                            + Fault.named(shuffled.subList(0, 1), leader));
        }
    }

    /** Drops either the outgoing or the incoming packets of {@code victims}. */
    record OneWay(Victims victims, boolean outgoing) implements Topology {
        @Override
        public Links of(List<String> nodes, Optional<String> leader) {
            List<String> side = victims.among(nodes, leader);
            Set<Link> cut = new LinkedHashSet<>();
            for (Link link : both(side, nodes)) {
                boolean leaves = side.contains(link.from());
                if (leaves == outgoing && !(side.contains(link.from()) && side.contains(link.to()))) {
                    cut.add(link);
                }
            }
            String who = Fault.named(side, leader);
            String what = outgoing ? "traffic from " + who + " to other nodes" : "traffic from other nodes to " + who;
            return new Links(cut, side, what + " is lost");
        }
    }

    /** Returns all links between the two sides, in both directions. */
    private static Set<Link> both(List<String> side, List<String> other) {
        Set<Link> links = new LinkedHashSet<>();
        for (String one : side) {
            for (String two : other) {
                if (!one.equals(two)) {
                    links.add(new Link(one, two));
                    links.add(new Link(two, one));
                }
            }
        }
        return links;
    }
}
