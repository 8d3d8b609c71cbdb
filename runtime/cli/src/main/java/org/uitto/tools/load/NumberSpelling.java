package org.uitto.tools.load;

import java.util.regex.Pattern;

/** The ways to write the numbers of a CSV file. */
public enum NumberSpelling {
    /** Takes what has only one likely reading, and a single point as the decimal separator. */
    UNKNOWN(','),
    POINT(','),
    COMMA('.');

    private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?[\\d. \u00a0\u202f']*,\\d+(?:[eE][+-]?\\d+)?");
    private static final Pattern AMBIGUOUS_INTEGER = Pattern.compile("[+-]?[1-9]\\d{0,2}(?:\\.\\d{3})+");

    /** A spreadsheet shows only the first digits of an integer of this size, and saves no others. */
    private static final Pattern ROUNDED_INTEGER = Pattern.compile("[+-]?\\d[.,]\\d{1,5}[eE]\\+?1[1-9]");

    private final char groupSeparator;
    private final Pattern grouped;

    NumberSpelling(char groupSeparator) {
        this.groupSeparator = groupSeparator;
        this.grouped = Pattern.compile("[+-]?[1-9]\\d{0,2}([" + groupSeparator
                + " \u00a0\u202f'])\\d{3}(?:\\1\\d{3})*(?:[" + (groupSeparator == '.' ? ',' : '.') + "]\\d*)?");
    }

    /** Returns a number with a decimal point and without groups, and any other text unchanged. Throws an {@link IllegalArgumentException} if it is ambiguous. */
    String normalize(String cell, boolean isInteger) {
        if (isPlain(cell, !isInteger && this != COMMA)) {
            return cell;
        }
        String text = cell.replace('\u2212', '-');
        if (isInteger && ROUNDED_INTEGER.matcher(text).matches()) {
            throw new IllegalArgumentException("has probably lost digits in a spreadsheet. Save the column as text");
        } else if (this == UNKNOWN
                && (AMBIGUOUS.matcher(text).matches()
                        || (isInteger && AMBIGUOUS_INTEGER.matcher(text).matches()))) {
            throw new IllegalArgumentException(
                    "may have a decimal comma, or a separator of thousands. Give --decimal comma or --decimal point");
        } else if (grouped.matcher(text).matches()) {
            text = text.replace(String.valueOf(groupSeparator), "").replaceAll("[ \u00a0\u202f']", "");
        } else if (text.indexOf(groupSeparator) >= 0) {
            throw new IllegalArgumentException("is not a number with a decimal " + (this == COMMA ? "comma" : "point"));
        }
        return text.replace(',', '.');
    }

    /** Like {@link #normalize}, for a decimal in a file whose form suggests that a point separates thousands. */
    String normalizeDoubtful(String cell) {
        if (this == UNKNOWN && AMBIGUOUS_INTEGER.matcher(cell).matches()) {
            throw new IllegalArgumentException(
                    "may have a decimal point, or a separator of thousands. Give --decimal point or --decimal comma");
        }
        return normalize(cell, false);
    }

    private static boolean isPlain(String text, boolean mayHavePoint) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if ((each < '0' || each > '9') && each != '-' && (each != '.' || !mayHavePoint)) {
                return false;
            }
        }
        return true;
    }
}
