package org.uitto.kryo.internal.release;

import java.util.function.Consumer;

/** A listener for omissions that also learns which classes were read from another of their versions.
 *
 * @param <Skipped> describes an unknown part of the data; always {@code Omission}, whose package depends on this one
 */
public interface VersionListener<Skipped> extends Consumer<Skipped> {

    /**
     * Receives a class of the application whose data has other field names, a former enum constant, or another manifest.
     *
     * @param isNewer whether the manifest has a higher version number than this node writes
     */
    void onOtherVersion(String className, boolean isNewer);

    /** Returns whether values are compared with their stored form. That takes time, and reveals the migrations that no schema or manifest shows. */
    default boolean comparesValues() {
        return false;
    }

    /** Returns whether the data may have missed the conversion by an earlier release, as events always have. */
    default boolean mayBeUnconverted() {
        return false;
    }

    /** Returns whether the data is also checked against {@linkplain VersionExchange#visibleTo what other members have recorded}. */
    default boolean usesImportedVersions() {
        return false;
    }

    /** Returns whether the data replaces a whole state. It is then refused if its writer has removed a field, whose stored value would become the default. */
    default boolean replacesState() {
        return false;
    }

    /** Returns a listener for data that {@linkplain #replacesState replaces a state}, which notifies this one. */
    default VersionListener<Skipped> forWholeState() {
        VersionListener<Skipped> target = this;
        return new VersionListener<>() {
            @Override
            public void accept(Skipped omission) {
                target.accept(omission);
            }

            @Override
            public void onOtherVersion(String className, boolean isNewer) {
                target.onOtherVersion(className, isNewer);
            }

            @Override
            public boolean comparesValues() {
                return target.comparesValues();
            }

            @Override
            public boolean replacesState() {
                return true;
            }
        };
    }
}
