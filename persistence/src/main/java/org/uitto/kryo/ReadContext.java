package org.uitto.kryo;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionListener;

/**
 * The state of one deserialization: the writer's schemas, and the checks to make. One per Kryo instance.
 */
final class ReadContext {
    private @Nullable ClassShapes schemas;
    private @Nullable ReadMode mode;

    /**
     * Starts reading another object.
     *
     * @param writtenAs the writer's schemas; null if there are none
     * @param checks null for a value of this process, or of an ordinary actor
     */
    void begin(@Nullable ClassShapes writtenAs, @Nullable ReadMode checks) {
        schemas = writtenAs;
        mode = checks;
    }

    @Nullable
    ClassShapes schemas() {
        return schemas;
    }

    /** Returns whether the value is checked against what other releases have recorded. */
    boolean isChecked() {
        return mode != null;
    }

    @Nullable
    ReadMode mode() {
        return mode;
    }

    /** Returns the listener for other versions, if there is one. */
    @Nullable
    VersionListener versionListener() {
        return mode instanceof VersionListener listener ? listener : null;
    }

    void reportOtherVersion(Class<?> type) {
        if (mode instanceof VersionListener listener) {
            listener.onOtherVersion(type.getName(), false);
        }
    }
}
