package org.uitto.tools.operations;

import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.uitto.tools.terminal.ScreenLine;
import org.uitto.tools.terminal.ScreenLine.Style;
import org.uitto.tools.terminal.TextTable;

/**
 * One frame of {@code top}: the problems, then the nodes, then the groups.
 *
 * @param problems the problems of {@code view}
 */
record TopScreen(ClusterView view, List<GroupRates> groups, LocalTime time, List<String> problems) {
    private static final String KEYS = "q quit   s sort   n next groups   p previous groups";

    TopScreen(ClusterView view, List<GroupRates> groups, LocalTime time) {
        this(view, groups, time, view.problems());
    }

    /** The sort order of the groups. Groups with problems always come first. */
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

    /** Returns all lines, without paging. */
    List<ScreenLine> allLines() {
        List<ScreenLine> lines = head(Integer.MAX_VALUE);
        lines.addAll(table(groupRows(Order.WRITES)));
        return lines;
    }

    /**
     * Returns the lines that fit into {@code rows}.
     *
     * @param page the page of groups, from 0; a greater number than the last selects the last
     */
    List<ScreenLine> pageLines(int rows, Order order, int page) {
        List<ScreenLine> lines = head(Math.max(1, rows / 4));
        List<ScreenLine> table = table(groupRows(order));
        int pageSize = Math.max(1, rows - lines.size() - 2);
        int begin = Math.min(page, lastPage(rows)) * pageSize;
        lines.add(table.getFirst());
        lines.addAll(table.subList(1 + begin, Math.min(table.size(), 1 + begin + pageSize)));
        while (lines.size() < rows - 1) {
            lines.add(ScreenLine.plain(""));
        }
        lines.add(ScreenLine.plain(
                KEYS + "   (by " + StatusTable.kebabCase(order) + ", " + Math.min(begin + 1, rowCount()) + " to "
                        + Math.min(begin + pageSize, rowCount()) + " of " + rowCount() + ")"));
        return lines;
    }

    /** Returns the number of the last page, for a screen with {@code rows} rows. */
    int lastPage(int rows) {
        int pageSize = Math.max(1, rows - head(Math.max(1, rows / 4)).size() - 2);
        return Math.max(0, (rowCount() - 1) / pageSize);
    }

    private int rowCount() {
        return groups.size() + view.sharedTypes().all().size();
    }

    private List<ScreenLine> head(int maxNotices) {
        long writes = groups.stream()
                .mapToLong(group -> group.writesPerSecond().orElse(0L))
                .sum();
        List<ScreenLine> notices = new ArrayList<>();
        problems.forEach(problem -> notices.add(new ScreenLine(problem, Style.PROBLEM)));
        view.advice().forEach(advice -> notices.add(ScreenLine.plain(advice)));
        int nodes = view.replies().size();
        List<ScreenLine> lines = new ArrayList<>();
        lines.add(ScreenLine.plain(
                time + "  " + nodes + " of " + (nodes + view.unresponsive().size()) + " nodes respond, " + groups.size()
                        + (groups.size() == 1 ? " group, " : " groups, ") + writes + " writes/s, "
                        + (problems.isEmpty() ? "healthy" : "UNHEALTHY")));
        notices.stream().limit(maxNotices).forEach(lines::add);
        if (notices.size() > maxNotices) {
            lines.add(new ScreenLine(
                    "And " + (notices.size() - maxNotices) + " more problems or warnings; \"status\" shows all.",
                    notices.get(maxNotices).style()));
        }
        lines.add(ScreenLine.plain(""));
        lines.addAll(table(nodeRows()));
        lines.add(ScreenLine.plain(""));
        return lines;
    }

    private static List<ScreenLine> table(List<List<String>> rows) {
        List<String> aligned = TextTable.aligned(rows);
        List<ScreenLine> lines = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            List<String> cells = rows.get(row);
            boolean hasProblem = !cells.getLast().isEmpty();
            lines.add(new ScreenLine(
                    aligned.get(row), row == 0 ? Style.HEADER : hasProblem ? Style.PROBLEM : Style.PLAIN));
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
        rows.sort(Comparator.comparing(row -> row.getFirst()));
        rows.add(0, List.of("NODE", "CONTACT", "REPLICAS", "LEADS", "WRITES/S", "NOTES"));
        view.unresponsive().forEach(contact -> rows.add(List.of("-", contact, "-", "-", "-", "does not respond")));
        return rows;
    }

    private List<List<String>> groupRows(Order order) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "LEADER", "TERM", "WRITES/S", "LAG", "SLOWEST", "NOTES"));
        SharedTypes types = view.sharedTypes();
        groups.stream().sorted(order.comparator()).forEach(group -> {
            rows.add(List.of(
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
                    String.join(", ", group.problems())));
            types.in(group.group()).forEach(type -> rows.add(StatusTable.rowOf(type, 7, 6)));
        });
        return rows;
    }
}
