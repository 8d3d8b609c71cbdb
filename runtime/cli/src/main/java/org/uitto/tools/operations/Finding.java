package org.uitto.tools.operations;

import java.util.Collection;
import java.util.List;

/** A fact about a cluster that an operator should know. */
record Finding(Kind kind, String text) {
    /** The urgency of a finding. A cluster with only notes is healthy. */
    enum Severity {
        PROBLEM,
        WARNING,
        NOTE
    }

    /** Findings with a common remedy, the most urgent first. */
    enum Kind {
        DUPLICATE_GROUP(
                Severity.PROBLEM,
                "Two groups have one name",
                "Stop the clients, and follow docs/operate/runbook.md.",
                "status"),
        NO_LEADER(
                Severity.PROBLEM,
                "Groups without a leader",
                "They accept no commands. Start the missing nodes, so that a majority runs. See UittoNoLeader in docs/operate/runbook.md.",
                "groups --nodes"),
        UNREACHABLE_NODE(
                Severity.PROBLEM,
                "Unreachable nodes",
                "Start the node, or check the network. If it is permanently lost, replace it; see docs/operate/membership.md.",
                "members list"),
        UNHEALTHY_REPLICA(
                Severity.PROBLEM,
                "Unhealthy replicas",
                "Read the log of the node, and see docs/operate/runbook.md.",
                "status"),
        SLICE_OWNER(
                Severity.PROBLEM,
                "Slices without exactly one owner",
                "Their entities may be unavailable. See docs/operate/runbook.md.",
                "status"),
        MEMORY_LIMIT(Severity.PROBLEM, "Memory limit reached", "Give the nodes more heap, or delete data.", ""),
        FAILED_TYPE(
                Severity.PROBLEM,
                "Entity types that cannot be loaded",
                "Their data is kept, and the other types of the log keep working. See UittoTypeFailed in docs/operate/runbook.md.",
                "status"),
        FAILED_ENTITY(
                Severity.PROBLEM,
                "Failed entities",
                "Their commands are rejected, but no data is lost. Fix or roll back the release, or open an entity to repair it.",
                ""),
        FAILED_VIEW(
                Severity.PROBLEM,
                "Failed views",
                "Queries fail unless another replica serves them. The entities keep working.",
                ""),
        PARKED_MESSAGE(Severity.PROBLEM, "Parked or lost messages", "Fix the cause, then retry or discard them.", ""),
        BACKUP_LOCATION(
                Severity.PROBLEM,
                "Backups are not where they should be",
                "Check the location on these nodes. See UittoBackupLocation in docs/operate/runbook.md.",
                "status"),
        BACKUP(
                Severity.PROBLEM,
                "Backups are late or incomplete",
                "Check the location, and the log of the node that makes them; see docs/operate/backup.md.",
                ""),
        UNREADABLE_DATA(
                Severity.PROBLEM,
                "No node can read all data of a group",
                "Deploy a release that can; see docs/operate/releases.md.",
                "status"),
        INCOMPATIBLE_RELEASE(
                Severity.WARNING,
                "A release is incompatible with stored data",
                "Finish the rollout or roll it back; see docs/operate/releases.md.",
                ""),
        UNSERVED_TYPE(
                Severity.WARNING,
                "Entity types that do not run on every node",
                "This is normal during a rolling update. Otherwise see UittoTypeNotRunning in docs/operate/runbook.md.",
                "status"),
        DELAYED_MESSAGE(Severity.WARNING, "Delayed messages", "They are retried automatically.", ""),
        CONNECTION(Severity.WARNING, "Connections and certificates", "See docs/operate/security.md.", ""),
        PLACEMENT(Severity.WARNING, "Reduced fault tolerance", "Review the plan for moving replicas.", "balance"),
        UNCHECKED(Severity.WARNING, "Incomplete checks", "The console keeps trying.", ""),
        ROLLOUT(Severity.NOTE, "Rollout in progress", "Restart the next node only when all others are ready.", ""),
        UPGRADE(
                Severity.NOTE,
                "A new protocol version is available",
                "Enable it when you no longer need a rollback.",
                "upgrade"),
        ADVICE(Severity.NOTE, "Notes", "", "");

        final Severity severity;
        final String title;
        final String remedy;

        /** The arguments of a command that helps, separated by spaces; may be empty. */
        final String command;

        Kind(Severity severity, String title, String remedy, String command) {
            this.severity = severity;
            this.title = title;
            this.remedy = remedy;
            this.command = command;
        }

        Finding of(String text) {
            return new Finding(this, text);
        }

        List<Finding> ofAll(Collection<String> texts) {
            return texts.stream().map(this::of).toList();
        }
    }
}
