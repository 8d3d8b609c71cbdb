package org.uitto.laboratory.nemesis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A planned fault and its targets, as a value. {@link #inject} applies it. */
public sealed interface Fault {
    /** Returns its kind. */
    Nemesis nemesis();

    /**
     * Injects the fault.
     *
     * @param leader the current leader, if any
     * @return the active fault, which can be undone
     */
    ActiveFault inject(Testbed testbed, Optional<String> leader) throws InterruptedException;

    /** Kills processes, which stay down for the duration of the fault. */
    record Kill(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.KILL;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.cluster()::kill);
            return new ActiveFault(
                    nemesis(), "kill -9 " + named(nodes, leader), nodes, () -> nodes.forEach(testbed::start));
        }
    }

    /** Pauses processes. */
    record Pause(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.PAUSE;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.cluster()::pause);
            return new ActiveFault(
                    nemesis(),
                    "SIGSTOP " + named(nodes, leader),
                    nodes,
                    () -> nodes.forEach(testbed.cluster()::resume));
        }
    }

    /**
     * Stops and restarts every node gracefully, one at a time.
     *
     * @param pause the delay between two nodes
     */
    record RollingRestart(Duration pause) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.ROLLING_RESTART;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) throws InterruptedException {
            for (String node : testbed.nodes()) {
                testbed.stop(node);
                testbed.start(node);
                testbed.awaitActive(node, pause);
            }
            return new ActiveFault(nemesis(), "SIGTERM and restart, one node at a time", testbed.nodes(), () -> {});
        }
    }

    /** Kills a node and deletes its data; it restarts with an empty disk. */
    record Wipe(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.WIPE;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.cluster()::kill);
            nodes.forEach(testbed::wipe);
            return new ActiveFault(
                    nemesis(),
                    "data of " + named(nodes, leader) + " deleted",
                    nodes,
                    () -> nodes.forEach(testbed::start));
        }
    }

    /**
     * Copies a node's data between two starts, and restores the copy later, after the node has acknowledged entries
     * that the copy lacks.
     */
    record Rollback(Victims victims) implements Fault {
        private static final Duration AT_LEAST = Duration.ofSeconds(1);

        @Override
        public Nemesis nemesis() {
            return Nemesis.ROLLBACK;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) throws InterruptedException {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            for (String node : nodes) {
                testbed.cluster().kill(node);
                testbed.copyData(node);
                testbed.start(node);
                testbed.awaitActive(node, AT_LEAST);
            }
            return new ActiveFault(
                    nemesis(),
                    "data of " + named(nodes, leader) + " copied, and later rolled back to the copy",
                    nodes,
                    () -> {
                        for (String node : nodes) {
                            testbed.cluster().kill(node);
                            testbed.rollBackData(node);
                            testbed.start(node);
                        }
                    });
        }
    }

    /**
     * Removes a running node from all groups, and adds it again later.
     *
     * @param exchanged whether it is replaced meanwhile by a node with the same id and an empty disk
     */
    record Leave(Victims victims, boolean exchanged) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.MEMBERS;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) throws InterruptedException {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            for (String node : nodes) {
                testbed.operator().leave(node);
                if (exchanged) {
                    testbed.cluster().kill(node);
                    testbed.wipe(node);
                }
            }
            String description = named(nodes, leader) + " removed from all groups";
            return new ActiveFault(
                    nemesis(), exchanged ? description + ", its data deleted" : description, nodes, () -> {
                        for (String node : nodes) {
                            testbed.start(node);
                            testbed.operator().join(node);
                        }
                    });
        }
    }

    /** Cuts links. */
    record Cut(Nemesis nemesis, Topology topology) implements Fault {
        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            Topology.Links links = topology.of(testbed.nodes(), leader);
            links.cut().forEach(testbed.network()::cut);
            return new ActiveFault(nemesis, links.description(), links.nodes(), testbed.network()::heal);
        }
    }

    /** Delays or randomly drops the packets sent to some nodes. */
    record BadLinks(Nemesis nemesis, Victims victims, LinkQuality quality) implements Fault {
        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(node -> testbed.network().degrade(node, quality));
            return new ActiveFault(
                    nemesis, "packets to " + named(nodes, leader) + " are " + quality, nodes, testbed.network()::heal);
        }
    }

    /** Fills a node's disk. */
    record FullDisk(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.FULL_DISK;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.disks()::fill);
            return new ActiveFault(
                    nemesis(),
                    "the disk of " + named(nodes, leader) + " is full",
                    nodes,
                    () -> nodes.forEach(testbed.disks()::free));
        }
    }

    /** Simulates a simultaneous power loss on nodes. */
    record PowerLoss(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.POWER_LOSS;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.cluster()::kill);
            nodes.forEach(testbed.disks()::losePower);
            return new ActiveFault(
                    nemesis(),
                    "the power of " + named(nodes, leader) + " fails",
                    nodes,
                    () -> nodes.forEach(testbed::start));
        }
    }

    /** Makes every fsync of a node fail with EIO. */
    record FailingSync(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.FAILING_FSYNC;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.syncs()::fail);
            return new ActiveFault(
                    nemesis(),
                    "fsync of " + named(nodes, leader) + " fails with EIO",
                    nodes,
                    () -> nodes.forEach(testbed.syncs()::heal));
        }
    }

    /** Delays every fsync of a node by {@code delay}. */
    record SlowSync(Victims victims, Duration delay) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.SLOW_FSYNC;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(node -> testbed.syncs().delay(node, delay));
            return new ActiveFault(
                    nemesis(),
                    "fsync of " + named(nodes, leader) + " takes " + delay.toMillis() + " ms more",
                    nodes,
                    () -> nodes.forEach(testbed.syncs()::heal));
        }
    }

    /** Keeps nodes from opening further files and sockets. */
    record OpenFiles(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.OPEN_FILES;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            List<Runnable> undo = nodes.stream()
                    .map(node -> OpenFileLimit.exhaust(testbed.cluster().pid(node)))
                    .toList();
            return new ActiveFault(
                    nemesis(),
                    "too many open files on " + named(nodes, leader),
                    nodes,
                    () -> undo.forEach(Runnable::run));
        }
    }

    /** Disconnects and kills nodes, so that no peer is notified, and restarts them at other addresses. */
    record NewAddress(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.NEW_ADDRESS;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed.network()::removeAddress);
            nodes.forEach(testbed.cluster()::kill);
            return new ActiveFault(
                    nemesis(),
                    "the host of " + named(nodes, leader) + " vanishes, and returns with another address",
                    nodes,
                    () -> {
                        nodes.forEach(testbed::assignNewAddress);
                        nodes.forEach(testbed::start);
                    });
        }
    }

    /** Drops all further packets of the current remoting connections of nodes. */
    record DroppedConnections(Victims victims) implements Fault {
        @Override
        public Nemesis nemesis() {
            return Nemesis.DROPPED_CONNECTIONS;
        }

        @Override
        public ActiveFault inject(Testbed testbed, Optional<String> leader) {
            List<String> nodes = victims.among(testbed.nodes(), leader);
            nodes.forEach(testbed::dropConnections);
            return new ActiveFault(
                    nemesis(), "a firewall drops the connections of " + named(nodes, leader), nodes, () -> {});
        }
    }

    /** Lists {@code nodes}, marking the leader. */
    static String named(List<String> nodes, Optional<String> leader) {
        return String.join(
                ", ",
                nodes.stream()
                        .map(node -> leader.equals(Optional.of(node)) ? node + " (the leader)" : node)
                        .toList());
    }
}
