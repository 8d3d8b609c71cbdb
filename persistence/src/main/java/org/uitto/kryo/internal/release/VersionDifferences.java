package org.uitto.kryo.internal.release;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects how the data that was read differs from the classes of this node. Thread-safe.
 *
 * @param <Skipped> describes an unknown part of the data; always {@code Omission}, whose package depends on this one
 */
public final class VersionDifferences<Skipped> implements VersionListener<Skipped> {

    private final Set<Skipped> omissions = new LinkedHashSet<>();
    private final Set<String> classNames = new TreeSet<>();
    private boolean hasNewer;
    private boolean comparesValues;
    private boolean mayBeUnconverted;

    /** Returns an instance for data that {@linkplain #mayBeUnconverted may be unconverted}. */
    public static <Skipped> VersionDifferences<Skipped> ofUnconverted() {
        VersionDifferences<Skipped> differences = new VersionDifferences<>();
        differences.mayBeUnconverted = true;
        return differences;
    }

    @Override
    public boolean mayBeUnconverted() {
        return mayBeUnconverted;
    }

    /** Returns an instance that {@linkplain #comparesValues compares values}. */
    public static <Skipped> VersionDifferences<Skipped> comparingValues() {
        VersionDifferences<Skipped> differences = new VersionDifferences<>();
        differences.comparesValues = true;
        return differences;
    }

    @Override
    public boolean comparesValues() {
        return comparesValues;
    }

    @Override
    public synchronized void accept(Skipped omission) {
        omissions.add(omission);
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
        return hasNewer || !omissions.isEmpty();
    }

    /** Returns whether a value that the classes have no field for was skipped. */
    public synchronized boolean hasOmissions() {
        return !omissions.isEmpty();
    }

    /** Passes everything to {@code target}, and forgets it. */
    public synchronized void drainTo(VersionListener<Skipped> target) {
        if (!omissions.isEmpty() || !classNames.isEmpty()) {
            omissions.forEach(target);
            classNames.forEach(name -> target.onOtherVersion(name, hasNewer));
            omissions.clear();
            classNames.clear();
            hasNewer = false;
        }
    }
}
