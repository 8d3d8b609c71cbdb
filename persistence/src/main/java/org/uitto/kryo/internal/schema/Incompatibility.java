package org.uitto.kryo.internal.schema;

/**
 * A reason why the classes of this process may not read stored data completely.
 *
 * @param classId the id under which the class is stored
 * @param part the field or constant; empty if it concerns the whole class
 * @param text the description, with the remedy
 */
public record Incompatibility(Kind kind, int classId, String part, String text) {
    /** The consequence for the stored values. */
    public enum Kind {
        /** All values of that version of the class are refused. */
        UNREADABLE,
        /** No class has the id, so its values are refused. */
        UNKNOWN_CLASS,
        /** Each value is read exactly or refused, such as a {@code long} in a field that is an {@code int} here. */
        SOME_VALUES,
        /** The class lacks a field without declaring it as removed. A value is refused unless that field has its default. */
        UNKNOWN_FIELD,
        /** The writer had removed a field that the class has here, without declaring it as removed. Its values are refused. */
        DROPPED_FIELD;

        /** Returns whether no value of that version can be read. */
        public boolean refusesAll() {
            return this == UNREADABLE || this == UNKNOWN_CLASS;
        }
    }
}
