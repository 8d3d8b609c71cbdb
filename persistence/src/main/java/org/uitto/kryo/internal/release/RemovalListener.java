package org.uitto.kryo.internal.release;

/** Lets a listener for omissions also learn of the fields that get their default, because the writer has removed them. */
public interface RemovalListener {
    /** Receives a field that the local class has, and does not list in {@code @Removed}. */
    void onRemovedByWriter(Class<?> type, String field);
}
