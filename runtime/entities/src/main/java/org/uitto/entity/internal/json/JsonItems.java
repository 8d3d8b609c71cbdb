package org.uitto.entity.internal.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Writes the elements of a JSON array or the fields of an object. */
public final class JsonItems {
    private static final Comparator<String> ORDER =
            Comparator.comparingInt(JsonItems::digitCount).thenComparing(Comparator.naturalOrder());

    private JsonItems() {}

    /**
     * Appends items with commas between them.
     *
     * @param sorts whether to sort them by their JSON. Equal hash tables then have the same JSON in every process
     * @param writer appends one item to {@code json}
     */
    public static <T> void append(StringBuilder json, Iterable<T> items, boolean sorts, Consumer<T> writer) {
        int first = json.length();
        List<String> texts = new ArrayList<>();
        String separator = "";
        for (T item : items) {
            int start = json.append(separator).length();
            separator = ",";
            writer.accept(item);
            if (sorts) {
                texts.add(json.substring(start));
            }
        }
        if (texts.size() > 1) {
            texts.sort(ORDER);
            json.setLength(first);
            json.append(String.join(",", texts));
        }
    }

    /** Returns the length of an item or its key if that has only digits, and otherwise 0, so that 9 precedes 10. */
    private static int digitCount(String item) {
        int start = item.startsWith("\"") ? 1 : 0;
        int end = start;
        while (end < item.length() && Character.isDigit(item.charAt(end))) {
            end++;
        }
        return end == item.length() || item.charAt(end) == '"' ? end - start : 0;
    }
}
