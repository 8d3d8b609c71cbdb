package org.uitto.samples;

/** Measures the heap usage of this process. */
public final class Heap {
    private Heap() {}

    /** Returns the bytes in use after a garbage collection. */
    @SuppressWarnings("SystemGc") // Only live objects should count.
    public static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
