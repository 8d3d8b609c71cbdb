package org.uitto.kryo;

import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Something in the bytes that this node's classes have no place for, as those of a newer version of the application may have.
 *
 * @param classId the id of the class that it belongs to
 * @param part the name of a component or constant, {@code #n} for the nth component of unknown name, or empty for the class itself
 * @param text what it is, for whoever operates the node
 */
public record Omission(int classId, String part, String text) {
    private static final String NUMBERED = "#";
    private static final int ANYTHING = -1;

    /** Something that only its text tells: whoever has other classes must take it that they have a place for it. */
    public static Omission ofAnything(String text) {
        return new Omission(ANYTHING, "", text);
    }

    static Omission ofClass(int id) {
        return new Omission(id, "", "the class of id " + id);
    }

    static Omission ofPart(int id, Class<?> type, String part) {
        return new Omission(id, part, part + " of " + type.getName());
    }

    /** The components behind the first {@code count}. */
    static Omission ofEnd(int id, Class<?> type, int count) {
        return new Omission(id, NUMBERED + (count + 1), "component " + (count + 1) + " of " + type.getName());
    }

    boolean isAnything() {
        return classId == ANYTHING;
    }

    /** Whether a class of this shape has a place for it. */
    boolean isIn(ClassSchema shape) {
        if (part.startsWith(NUMBERED)) {
            return shape.parts().size() >= Integer.parseInt(part.substring(NUMBERED.length()));
        }
        return part.isEmpty()
                || shape.form() == ClassSchema.Form.CONSTANT
                || shape.parts().stream()
                        .anyMatch(own ->
                                own.name().equals(part) || own.formerNames().contains(part));
    }
}
