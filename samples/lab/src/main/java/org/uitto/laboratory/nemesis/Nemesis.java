package org.uitto.laboratory.nemesis;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** A kind of fault. */
public enum Nemesis {
    /** Processes are killed. */
    KILL("kill -9", Need.NOTHING),
    /** Processes are paused and later resumed. */
    PAUSE("SIGSTOP, later SIGCONT", Need.NOTHING),
    /** All nodes are stopped gracefully and restarted, one at a time. */
    ROLLING_RESTART("SIGTERM and restart, one node at a time", Need.NOTHING),
    /** A node loses its disk. */
    WIPE("kill -9, then a restart with all data deleted", Need.NOTHING),
    /** A node restarts with an old copy of its data. */
    ROLLBACK("kill -9, then a restart with an older copy of the data", Need.NOTHING),
    /** A node leaves the groups and rejoins later, possibly with an empty disk. */
    MEMBERS("a node leaves the groups and rejoins, with or without its data", Need.NOTHING),
    /** A network partition into two sides. */
    PARTITION("two sides cut off from each other", Need.NAMESPACES),
    /** A partial partition: two sides, and one node that reaches both. */
    BRIDGE("two sides cut off from each other, and one node that reaches both", Need.NAMESPACES),
    /** An asymmetric partition: a node's outgoing or incoming packets are lost. */
    ONE_WAY("a node's outgoing or incoming packets are lost", Need.NAMESPACES),
    /** Packets are delayed and reordered. */
    SLOW_LINK("packets are delayed by a random time of tens of milliseconds", Need.PACKET_QUEUE),
    /** Packets are dropped at random. */
    LOSSY_LINK("packets are dropped at random", Need.PACKET_QUEUE),
    /** A disk is full. */
    FULL_DISK("a node's disk is full", Need.DISK_IMAGES),
    /** Data that was not fsynced is lost. */
    POWER_LOSS("power loss: data that was not fsynced is lost", Need.DISK_IMAGES),
    /** An fsync fails. */
    FAILING_FSYNC("fsync fails with EIO", Need.SYNC_LIBRARY),
    /** An fsync is slow. */
    SLOW_FSYNC("fsync is delayed by up to several seconds", Need.SYNC_LIBRARY),
    /** A process has reached its limit of open files. */
    OPEN_FILES("a node can open no further file or socket", Need.PROCESS_LIMITS),
    /** A host vanishes without closing its connections, and returns with another address. */
    NEW_ADDRESS("a host vanishes, and returns under the same name with another address", Need.HOST_NAMES),
    /** A firewall drops the packets of existing connections permanently. */
    DROPPED_CONNECTIONS("a firewall drops a node's connections, but allows new ones", Need.NAMESPACES);

    /** A capability of the machine that a fault requires. */
    public enum Need {
        /** Signals and files are enough. */
        NOTHING,
        /** Network namespaces with their own addresses and packet filters. */
        NAMESPACES,
        /** A program that delays packets, in network namespaces. */
        PACKET_QUEUE,
        /** A separate file system for each node, in an image file. */
        DISK_IMAGES,
        /** A preloaded library that intercepts fsync. */
        SYNC_LIBRARY,
        /** A program that changes the limits of a running process. */
        PROCESS_LIMITS,
        /** Host names whose addresses can change, for network namespaces. */
        HOST_NAMES
    }

    private final String description;
    private final Need requirement;

    Nemesis(String description, Need requirement) {
        this.description = description;
        this.requirement = requirement;
    }

    /** Returns a short description. */
    public String description() {
        return description;
    }

    /** Returns the required capabilities. */
    public Set<Need> needs() {
        return requirement == Need.PACKET_QUEUE || requirement == Need.HOST_NAMES
                ? EnumSet.of(Need.NAMESPACES, requirement)
                : Set.of(requirement);
    }

    /** Returns the name used on the command line and in reports, such as {@code slow-link}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
