package org.uitto.kryo.internal.release;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects how the data that was read differs from the classes of this node. Thread-safe. */
public final class VersionDifferences implements VersionListener {

    private final Set<String> classNames = new TreeSet<>();
    private boolean hasNewer;
    private boolean comparesValues;
    private boolean mayBeUnconverted;

    /** Returns an instance for data that {@linkplain #mayBeUnconverted may be unconverted}. */
    public static VersionDifferences ofUnconverted() {
        VersionDifferences differences = new VersionDifferences();
        differences.mayBeUnconverted = true;
        return differences;
    }

    @Override
    public boolean mayBeUnconverted() {
        return mayBeUnconverted;
    }

    /** Returns an instance that {@linkplain #comparesValues compares values}. */
    public static VersionDifferences comparingValues() {
        VersionDifferences differences = new VersionDifferences();
        differences.comparesValues = true;
        return differences;
    }

    @Override
    public boolean comparesValues() {
        return comparesValues;
    }

    @Override
    public synchronized void onOtherVersion(String className, boolean isNewer) {
        classNames.add(className);
        hasNewer |= isNewer;
    }

    /** Returns the classes that were read from another version, sorted. */
    public synchronized List<String> classNames() {
        return List.copyOf(classNames);
    }

    /** Returns whether the data may have parts that the deserialized values lack. */
    public synchronized boolean isLossy() {
        return hasNewer;
    }

    /** Passes everything to {@code target}, and forgets it. */
    public synchronized void drainTo(VersionListener target) {
        if (!classNames.isEmpty()) {

            classNames.forEach(name -> target.onOtherVersion(name, hasNewer));

            classNames.clear();
            hasNewer = false;
        }
    }
}
