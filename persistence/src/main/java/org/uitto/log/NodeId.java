package org.uitto.log;

/**
 * The name of a node. It is unique among the members of its groups, and must not change as long as the node keeps its
 * data.
 *
 * @param value 1 to 64 letters, digits, dots, dashes or underscores, starting with a letter or digit
 */
public record NodeId(String value) implements Comparable<NodeId> {
    private static final int MAX_CHARS = 64;

    public NodeId {
        if (!NodeAndGroupNameValidator.isValid(value, MAX_CHARS)) {
            throw new IllegalArgumentException("Invalid node id \"" + value
                    + "\": it must have 1 to 64 letters, digits, '.', '-' or '_' and start with a"
                    + " letter or digit.");
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
