package org.uitto.kryo.internal.release;

/** Reads stored data, and learns which classes were read from another of their versions. */
public interface VersionListener extends ReadMode {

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

    /** Returns whether the reader stores the values in their serialized form; see {@link org.uitto.kryo.ValueCapture}. */
    default boolean keepsBytes() {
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
}
