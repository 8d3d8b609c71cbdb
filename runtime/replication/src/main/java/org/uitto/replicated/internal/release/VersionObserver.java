package org.uitto.replicated.internal.release;

/** Learns which classes an {@link AppliedState} has read from another of their versions. */
public interface VersionObserver {

    /** Precedes the states of a snapshot at {@code index}. */
    default void onRestoring(long index) {}

    /** Receives the class of a state, and whether a later release is known to have written it. */
    default void onOtherStateVersion(String className, boolean isNewer) {}

    default void onOtherEventVersion(String className, boolean isNewer, long index) {}
}
