package org.uitto.laboratory.simulate.cluster;

/** The progress of the latest split, by the committed logs: its {@link Split.Phase}, and what the parent has done in it. */
public enum Stage {
    NO_SPLIT,
    PLANNED,
    CUTTING,
    /** The parent has committed the cut, and the layout does not show it yet. */
    MOVED,
    CUT,
    RELEASING
}
