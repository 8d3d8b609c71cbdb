package org.uitto.kryo;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.RemovalListener;
import org.uitto.kryo.internal.release.VersionListener;

/**
 * The state of one deserialization: the writer's schemas, and the listener for unknown fields. One per Kryo instance.
 */
final class ReadContext {
    private @Nullable ClassShapes schemas;
    private @Nullable Consumer<Omission> omissions;

    /**
     * Starts reading another object.
     *
     * @param writtenAs the writer's schemas; null if there are none
     * @param listener receives the unknown fields that are skipped; null to skip only fields that the schemas describe
     */
    void begin(@Nullable ClassShapes writtenAs, @Nullable Consumer<Omission> listener) {
        schemas = writtenAs;
        omissions = listener;
    }

    @Nullable
    ClassShapes schemas() {
        return schemas;
    }

    /** Returns whether unknown trailing components are skipped instead of rejecting the object. */
    boolean isTolerant() {
        return omissions != null;
    }

    @Nullable
    Consumer<Omission> omissions() {
        return omissions;
    }

    void reportOmission(Omission omission) {
        if (omissions != null) {
            omissions.accept(omission);
        }
    }

    void reportRemovedByWriter(Class<?> type, String field) {
        if (omissions instanceof RemovalListener listener) {
            listener.onRemovedByWriter(type, field);
        }
    }

    /** Returns the listener, if it also wants to know of other versions. */
    @Nullable
    VersionListener<Omission> versionListener() {
        return omissions instanceof VersionListener<Omission> listener ? listener : null;
    }

    void reportOtherVersion(Class<?> type) {
        if (omissions instanceof VersionListener<Omission> listener) {
            listener.onOtherVersion(type.getName(), false);
        }
    }
}
