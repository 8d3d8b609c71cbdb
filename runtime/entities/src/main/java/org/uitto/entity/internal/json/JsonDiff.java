package org.uitto.entity.internal.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists the differences between two results of {@link JsonParser}, as lines such as {@code - state.items[2]: 5}. */
public final class JsonDiff {
    private final List<String> lines = new ArrayList<>();

    private JsonDiff() {}

    public static List<String> between(@Nullable Object before, @Nullable Object after) {
        JsonDiff diff = new JsonDiff();
        diff.compare("state", before, after);
        return diff.lines;
    }

    private void compare(String path, @Nullable Object before, @Nullable Object after) {
        if (before instanceof Map<?, ?> old && after instanceof Map<?, ?> edited) {
            old.forEach((name, value) -> {
                if (edited.containsKey(name)) {
                    compare(path + "." + name, value, edited.get(name));
                } else {
                    add('-', path + "." + name, value);
                }
            });
            edited.forEach((name, value) -> {
                if (!old.containsKey(name)) {
                    add('+', path + "." + name, value);
                }
            });
        } else if (before instanceof List<?> old && after instanceof List<?> edited) {
            compareLists(path, old, edited);
        } else if (!Objects.equals(before, after)) {
            add('-', path, before);
            add('+', path, after);
        }
    }

    /** Skips the common end, so that one inserted or removed element is one line. */
    private void compareLists(String path, List<?> before, List<?> after) {
        int beforeEnd = before.size();
        int afterEnd = after.size();
        while (beforeEnd > 0 && afterEnd > 0 && Objects.equals(before.get(beforeEnd - 1), after.get(afterEnd - 1))) {
            beforeEnd--;
            afterEnd--;
        }
        for (int i = 0; i < Math.max(beforeEnd, afterEnd); i++) {
            String element = path + "[" + i + "]";
            if (i >= afterEnd) {
                add('-', element, before.get(i));
            } else if (i >= beforeEnd) {
                add('+', element, after.get(i));
            } else {
                compare(element, before.get(i), after.get(i));
            }
        }
    }

    private void add(char sign, String path, @Nullable Object value) {
        lines.add(sign + " " + path + ": " + JsonWriter.toJson(value));
    }
}
