package org.uitto.log;

/**
 * The name of a group: the nodes that share one log. It is part of actor paths and of the log's persistence id.
 *
 * @param value 1 to 100 letters, digits, dots, dashes or underscores, starting with a letter or digit
 */
public record GroupId(String value) implements Comparable<GroupId> {
    private static final int MAX_CHARS = 100;

    public GroupId {
        if (!NodeAndGroupNameValidator.isValid(value, MAX_CHARS)) {
            throw new IllegalArgumentException("Invalid group id \"" + value
                    + "\": it must have 1 to 100 letters, digits, '.', '-' or '_' and start with"
                    + " a letter or digit.");
        }
    }

    @Override
    public int compareTo(GroupId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
