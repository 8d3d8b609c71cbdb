package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.access.Connections;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.operations.ClusterView.Replica;
import org.uitto.tools.terminal.TextTable;

/** Renders the status of a cluster as a table, with one row for each replica. */
final class StatusTable {
    private static final List<String> HEADER = List.of(
            "GROUP",
            "NODE",
            "ROLE",
            "TERM",
            "LEADER",
            "LAST",
            "DURABLE",
            "COMMIT",
            "APPLIED",
            "SNAPSHOT",
            "LOG",
            "LAG",
            "HEARD",
            "VERSION",
            "RELEASE",
            "NOTES");

    private StatusTable() {}

    /** Returns the table, whose header ends with the transport security, followed by the problems. */
    static List<String> of(ClusterView view, Connections connections, List<String> problems) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(Stream.concat(HEADER.stream(), Stream.of("(" + connections + ")"))
                .toList());
        SharedTypes types = view.sharedTypes();
        view.byGroup().forEach((group, replicas) -> {
            replicas.forEach(
                    replica -> rows.add(row(replica, view.asSeenByLeader(replica), view.isNonMember(replica), types)));
            types.in(group).forEach(type -> rows.add(rowOf(type, HEADER.size() + 1, HEADER.size() - 1)));
        });
        List<String> lines = new ArrayList<>(TextTable.aligned(rows));
        lines.addAll(problems);
        lines.addAll(view.advice());
        lines.addAll(oldVersions(view));
        lines.addAll(incompatibilities(view));
        return lines;
    }

    /** Returns the row of a type, which stands indented below its log. */
    static List<String> rowOf(SharedTypes.SharedType type, int columnCount, int notesColumn) {
        List<String> row = new ArrayList<>(Collections.nCopies(columnCount, ""));
        row.set(0, "  " + type.group());
        row.set(notesColumn, type.notes());
        return row;
    }

    /** Returns a line for each class of which an old version is stored. */
    static List<String> oldVersions(ClusterView view) {
        Map<String, Map<OldVersions.Place, List<Replica>>> byClass = new TreeMap<>();
        for (Replica replica : view.replicas()) {
            for (OldVersions.Use use : replica.status().oldVersions().found()) {
                byClass.computeIfAbsent(use.className(), _ -> new TreeMap<>())
                        .computeIfAbsent(use.place(), _ -> new ArrayList<>())
                        .add(replica);
            }
        }
        List<String> lines = new ArrayList<>();
        byClass.forEach((name, places) -> {
            String where = " version of " + name + " is still stored: "
                    + places.entrySet().stream()
                            .map(place -> kebabCase(place.getKey()) + " of " + describe(place.getValue()))
                            .collect(Collectors.joining("; "));
            lines.add(
                    places.values().stream().flatMap(List::stream).allMatch(StatusTable::mayLackCode)
                            ? "Another" + where + ". It may be from a release with fields or types that this one lacks."
                            : "An old" + where + ". Keep the code that reads it.");
        });
        return lines;
    }

    private static boolean mayLackCode(Replica replica) {
        return replica.lacksClasses()
                || replica.status().parts().stream().anyMatch(part -> part.state() == PartStatus.State.SUSPENDED);
    }

    static List<String> incompatibilities(ClusterView view) {
        Map<String, List<Replica>> byText = new TreeMap<>();
        for (Replica replica : view.replicas()) {
            replica.status()
                    .release()
                    .incompatibilities()
                    .forEach(text ->
                            byText.computeIfAbsent(text, _ -> new ArrayList<>()).add(replica));
        }
        return byText.entrySet().stream()
                .map(each -> "The release is incompatible with the data of " + describe(each.getValue()) + ": "
                        + each.getKey())
                .toList();
    }

    private static String describe(List<Replica> replicas) {
        Replica first = replicas.getFirst();
        return first.group() + " on node " + first.node()
                + (replicas.size() == 1 ? "" : " and " + (replicas.size() - 1) + " more");
    }

    private static List<String> row(
            Replica replica, Optional<PeerStatus> seen, boolean isNonMember, SharedTypes types) {
        ReplicaStatus status = replica.status();
        GroupStatus group = status.group();
        return List.of(
                group.group().value(),
                group.node().value(),
                kebabCase(group.role()),
                String.valueOf(group.term()),
                group.leader().map(Object::toString).orElse("-"),
                String.valueOf(group.lastLog().index()),
                String.valueOf(group.log().durableIndex()),
                String.valueOf(group.commitIndex()),
                String.valueOf(status.appliedIndex()),
                group.log().snapshot().map(at -> String.valueOf(at.index())).orElse("-"),
                BackupText.size(group.log().lengthBytes()),
                seen.filter(PeerStatus::isMatchKnown)
                        .map(peer -> String.valueOf(peer.lagEntries()))
                        .orElse("-"),
                seen.map(peer -> peer.heardMillisAgo() + " ms").orElse("-"),
                version(group),
                release(group.version()),
                String.join(", ", notes(status, seen, isNonMember, types.areVersionsChecked(replica))),
                "");
    }

    /** Returns the node's protocol version, followed in parentheses by the group's agreed version if that differs. */
    private static String version(GroupStatus group) {
        int agreed = group.configuration().version();
        return group.version() + (agreed == group.version() ? "" : " (" + agreed + ")");
    }

    /** Returns the release that introduced a protocol version, or a question mark if it is newer than this tool. */
    static String release(int version) {
        return switch (version) {
            case 1 -> "0.1";
            case 2 -> "0.2";
            case 3 -> "0.3";
            case 4 -> "0.4";
            case 5 -> "0.5";
            case 6 -> "0.6";
            case 7 -> "0.7";
            case 8 -> "0.8";
            case 9 -> "0.9";
            default -> "?";
        };
    }

    private static List<String> notes(
            ReplicaStatus status, Optional<PeerStatus> seen, boolean isNonMember, boolean areVersionsChecked) {
        List<String> notes = new ArrayList<>();
        if (isNonMember) {
            notes.add("not a member");
        }
        if (status.group().configuration().learners().contains(status.group().node())) {
            notes.add("learner");
        }
        seen.filter(peer -> peer.standing() != PeerStatus.Standing.COUNTS)
                .ifPresent(peer -> notes.add(votingStatus(peer.standing()) + " according to the leader"));
        seen.filter(peer -> peer.mode() != PeerStatus.Mode.REPLICATE)
                .ifPresent(peer -> notes.add(peer.mode() == PeerStatus.Mode.SNAPSHOT ? "needs a snapshot" : "probed"));
        if (status.group().disk().underWayMillis() > 0) {
            notes.add("disk write in progress for " + status.group().disk().underWayMillis() + " ms");
        }
        status.group().transferTarget().ifPresent(target -> notes.add("transferring leadership to " + target));
        if (status.snapshotUnderWay()) {
            notes.add("taking a snapshot");
        }
        status.views().stream()
                .filter(view -> view.builtPercent() < 100)
                .forEach(view -> notes.add((view.isUnique() ? "" : "view ") + view.name()
                        + (status.parts().isEmpty() ? "" : " of " + view.entityType()) + " built to "
                        + view.builtPercent() + " %"));
        if (!areVersionsChecked) {
            notes.add("class versions not checked yet");
        }
        return notes;
    }

    private static String votingStatus(PeerStatus.Standing standing) {
        return switch (standing) {
            case COUNTS -> "voting";
            case RESTARTED -> "restarted";
            case NEWCOMER -> "rejoining";
            case FORGETFUL -> "lost data";
        };
    }

    /** Returns the name of a constant in lower case, with hyphens. */
    static String kebabCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
