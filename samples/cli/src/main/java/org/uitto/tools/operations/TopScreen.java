package org.uitto.tools.operations;

import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.uitto.tools.terminal.ScreenLine;
import org.uitto.tools.terminal.ScreenLine.Tone;

/**
 * What {@code top} shows of a cluster: what is wrong first, then the nodes, then the groups.
 *
 * @param troubles those of {@code view}
 */
record TopScreen(ClusterView view, List<GroupRates> groups, LocalTime time, List<String> troubles) {
    private static final String KEYS = "q quit   s sort   n next groups   p previous groups";

    TopScreen(ClusterView view, List<GroupRates> groups, LocalTime time) {
        this(view, groups, time, view.problems());
    }

    /** By what groups are sorted; those with which something is wrong always come first. */
    enum Order {
        WRITES,
        LAG,
        NAME;

        Order next() {
            return switch (this) {
                case WRITES -> LAG;
                case LAG -> NAME;
                case NAME -> WRITES;
            };
        }

        private Comparator<GroupRates> comparator() {
            Comparator<GroupRates> own = switch (this) {
                case WRITES ->
                    Comparator.comparingLong(group -> -group.writesPerSecond().orElse(0L));
                case LAG -> Comparator.comparingLong(group -> -group.lag());
                case NAME -> Comparator.comparing(GroupRates::group);
            };
            return Comparator.<GroupRates, Boolean>comparing(
                            group -> group.problems().isEmpty())
                    .thenComparing(own)
                    .thenComparing(GroupRates::group);
        }
    }

    /** All of it. */
    List<ScreenLine> whole() {
        List<ScreenLine> lines = head(Integer.MAX_VALUE);
        lines.addAll(table(groupRows(Order.WRITES)));
        return lines;
    }

    /**
     * As much as fits into {@code rows}.
     *
     * @param page which part of the groups; past the last it is the last
     */
    List<ScreenLine> part(int rows, Order order, int page) {
        List<ScreenLine> lines = head(Math.max(1, rows / 4));
        List<ScreenLine> table = table(groupRows(order));
        int room = Math.max(1, rows - lines.size() - 2);
        int begin = Math.min(page, lastPage(rows)) * room;
        lines.add(table.get(0));
        lines.addAll(table.subList(1 + begin, Math.min(table.size(), 1 + begin + room)));
        while (lines.size() < rows - 1) {
            lines.add(ScreenLine.plain(""));
        }
        lines.add(ScreenLine.plain(
                KEYS + "   (by " + StatusTable.inWords(order) + ", " + Math.min(begin + 1, groups.size()) + " to "
                        + Math.min(begin + room, groups.size()) + " of " + groups.size() + ")"));
        return lines;
    }

    /** The last part of the groups, if so many rows fit. */
    int lastPage(int rows) {
        int room = Math.max(1, rows - head(Math.max(1, rows / 4)).size() - 2);
        return Math.max(0, (groups.size() - 1) / room);
    }

    private List<ScreenLine> head(int mostRemarks) {
        long writes = groups.stream()
                .mapToLong(group -> group.writesPerSecond().orElse(0L))
                .sum();
        List<ScreenLine> remarks = new ArrayList<>();
        troubles.forEach(trouble -> remarks.add(new ScreenLine(trouble, Tone.WRONG)));
        view.advice().forEach(advice -> remarks.add(ScreenLine.plain(advice)));
        int nodes = view.replies().size();
        List<ScreenLine> lines = new ArrayList<>();
        lines.add(ScreenLine.plain(
                time + "  " + nodes + " of " + (nodes + view.unresponsive().size()) + " nodes answer, "
                        + groups.size() + (groups.size() == 1 ? " group, " : " groups, ") + writes + " writes/s, "
                        + (troubles.isEmpty() ? "all is well" : "NOT all is well")));
        remarks.stream().limit(mostRemarks).forEach(lines::add);
        if (remarks.size() > mostRemarks) {
            lines.add(new ScreenLine(
                    "And " + (remarks.size() - mostRemarks) + " more, which \"status\" shows.",
                    remarks.get(mostRemarks).tone()));
        }
        lines.add(ScreenLine.plain(""));
        lines.addAll(table(nodeRows()));
        lines.add(ScreenLine.plain(""));
        return lines;
    }

    private static List<ScreenLine> table(List<List<String>> rows) {
        List<String> aligned = StatusTable.aligned(rows);
        List<ScreenLine> lines = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            List<String> cells = rows.get(row);
            boolean isWrong = !cells.get(cells.size() - 1).isEmpty();
            lines.add(new ScreenLine(aligned.get(row), row == 0 ? Tone.HEAD : isWrong ? Tone.WRONG : Tone.PLAIN));
        }
        return lines;
    }

    private List<List<String>> nodeRows() {
        List<List<String>> rows = new ArrayList<>();
        view.replies().forEach((contact, status) -> {
            List<GroupRates> led = groups.stream()
                    .filter(group -> group.leader()
                            .filter(leader -> leader.contact().equals(contact))
                            .isPresent())
                    .toList();
            rows.add(List.of(
                    status.groups().stream()
                            .findFirst()
                            .map(replica -> replica.group().node().value())
                            .orElse("-"),
                    contact,
                    String.valueOf(status.groups().size()),
                    String.valueOf(led.size()),
                    String.valueOf(led.stream()
                            .mapToLong(group -> group.writesPerSecond().orElse(0L))
                            .sum()),
                    ""));
        });
        rows.sort(Comparator.comparing(row -> row.get(0)));
        rows.add(0, List.of("NODE", "CONTACT", "REPLICAS", "LEADS", "WRITES/S", "NOTES"));
        view.unresponsive().forEach(contact -> rows.add(List.of("-", contact, "-", "-", "-", "does not answer")));
        return rows;
    }

    private List<List<String>> groupRows(Order order) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "LEADER", "TERM", "WRITES/S", "LAG", "SLOWEST", "NOTES"));
        groups.stream()
                .sorted(order.comparator())
                .forEach(group -> rows.add(List.of(
                        group.group().value(),
                        group.leader().map(leader -> leader.node().value()).orElse("-"),
                        group.leader()
                                .map(leader ->
                                        String.valueOf(leader.status().group().term()))
                                .orElse("-"),
                        group.writesPerSecond().map(String::valueOf).orElse("-"),
                        group.slowest()
                                .map(peer -> String.valueOf(peer.lagEntries()))
                                .orElse("-"),
                        group.slowest()
                                .filter(peer -> peer.lagEntries() > 0)
                                .map(peer -> peer.node().value())
                                .orElse("-"),
                        String.join(", ", group.problems()))));
        return rows;
    }
}
