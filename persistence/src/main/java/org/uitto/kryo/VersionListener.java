package org.uitto.kryo;

import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;

/** A listener for omissions that also learns which classes were read from another of their versions. */
@InternalApi
public interface VersionListener extends Consumer<Omission> {

    /**
     * Receives a class of the application whose data has other field names, a former enum constant, or another manifest.
     *
     * @param isNewer whether the manifest has a higher version number than this node writes
     */
    void onOtherVersion(String className, boolean isNewer);
}
