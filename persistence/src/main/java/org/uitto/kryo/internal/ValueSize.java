package org.uitto.kryo.internal;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;

/** Estimates the size of a value in bounded time, to decide whether it is cheap enough to serialize. */
public final class ValueSize {
    private ValueSize() {}

    /** Returns the approximate number of objects and fields in a value, or a number above {@code max} as soon as that is exceeded. */
    public static int estimate(Object value, int max) {
        List<Object> open = new ArrayList<>(List.of(value));
        int size = 1;
        while (!open.isEmpty() && size <= max) {
            Object next = open.removeLast();
            if (next instanceof String text) {
                size += text.length() / 8;
            } else if (next != null && next.getClass().isArray() && !(next instanceof Object[])) {
                size += Array.getLength(next) / (next instanceof byte[] ? 32 : 4);
            } else if (next instanceof Record
                    || (next != null
                            && !(next instanceof Enum || next instanceof Number)
                            && ValueDiff.pathOf(next) == null)) {
                int countBefore = open.size();
                addParts(next, open, max - size + 1);
                size += open.size() - countBefore;
            }
        }
        return size;
    }

    private static void addParts(Object value, List<Object> parts, int maxCount) {
        CollectionContents contents = value instanceof Record ? null : CollectionContents.of(value);
        if (contents != null) {
            contents.addPartsTo(parts, parts.size() + maxCount);
            return;
        }
        for (FieldModel field : ClassModel.of(value.getClass()).serializedFields()) {
            parts.add(field.read(value));
        }
    }
}
