package org.uitto.kryo.internal.release;

import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * An unknown field, enum constant or class in serialized data, typically written by a newer version of the application.
 *
 * @param classId the id of the class that it belongs to
 * @param part the name of the field or constant, {@code #n} for the nth component if its name is unknown, or empty for
 *     the class itself
 * @param text a description for the operator
 */
public record Omission(int classId, String part, String text) {
    private static final String NUMBERED = "#";
    private static final int UNSPECIFIED = -1;

    /**
     * Returns an omission that is known only by its description. Any other version of the classes is assumed to know
     * it.
     */
    public static Omission ofAnything(String text) {
        return new Omission(UNSPECIFIED, "", text);
    }

    public static Omission ofClass(int id) {
        String cause = RegisteredType.isInNamedRange(id)
                ? " (a new class, or one that was renamed or moved without @Formerly)"
                : "";
        return new Omission(id, "", "the class of id " + id + cause);
    }

    public static Omission ofPart(int id, Class<?> type, String part) {
        return new Omission(id, part, part + " of " + type.getName());
    }

    public boolean isUnspecified() {
        return classId == UNSPECIFIED;
    }

    /** Returns whether a class with this schema knows the omitted element. */
    public boolean isIn(ClassSchema schema) {
        if (part.startsWith(NUMBERED)) {
            return schema.parts().size() >= Integer.parseInt(part.substring(NUMBERED.length()));
        }
        return part.isEmpty()
                || schema.form() == ClassSchema.Form.CONSTANT
                || schema.parts().stream()
                        .anyMatch(own ->
                                own.name().equals(part) || own.formerNames().contains(part));
    }
}
