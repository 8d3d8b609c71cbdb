package org.uitto.replicated.internal.machine;

/** The slices from {@code first} up to, but not including, {@code end}. */
public record Slices(int first, int end) {
    public static final Slices ALL = new Slices(0, 1024);

    /** Those of a group that a move has vacated, or has yet to fill. */
    public static final Slices NONE = new Slices(0, 0);

    public boolean isEmpty() {
        return first == end;
    }

    public boolean contains(int slice) {
        return slice >= first && slice < end;
    }
}
