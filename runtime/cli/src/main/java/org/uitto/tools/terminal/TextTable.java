package org.uitto.tools.terminal;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Aligns rows of cells in columns. */
public final class TextTable {
    private static final String GAP = "  ";

    private final int[] widths;
    private final IntPredicate isRightAligned;

    /**
     * Measures the columns.
     *
     * @param rows at least one, all of the same size
     * @param maxWidth a wider cell shifts the rest of its row
     * @param isRightAligned takes the 0-based index of a column
     */
    public TextTable(List<List<String>> rows, int maxWidth, IntPredicate isRightAligned) {
        this.widths = new int[rows.getFirst().size()];
        this.isRightAligned = isRightAligned;
        for (List<String> row : rows) {
            Arrays.setAll(widths, column -> Math.clamp(row.get(column).length(), widths[column], maxWidth));
        }
    }

    /** Returns {@code rows} as lines with left-aligned columns. */
    public static List<String> aligned(List<List<String>> rows) {
        TextTable table = new TextTable(rows, Integer.MAX_VALUE, _ -> false);
        return rows.stream().map(row -> table.line(row).stripTrailing()).toList();
    }

    /** Returns the line of a row, which need not be one of those measured. */
    public String line(List<String> row) {
        return IntStream.range(0, widths.length)
                .mapToObj(column -> padded(row.get(column), column))
                .collect(Collectors.joining(GAP));
    }

    /** Returns the line that separates a header from the rows. */
    public String rule() {
        return line(Arrays.stream(widths).mapToObj("-"::repeat).toList());
    }

    private String padded(String cell, int column) {
        String padding = " ".repeat(Math.max(0, widths[column] - cell.length()));
        if (isRightAligned.test(column)) {
            return padding + cell;
        }
        return column == widths.length - 1 ? cell : cell + padding;
    }
}
