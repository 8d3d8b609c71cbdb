package org.uitto.replicated.internal.release;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SerializerBindings;

/** Identifies the release of the application that a node runs. */
public final class ReleaseId {
    private ReleaseId() {}

    /** Returns a hash of {@code uitto.release}, or of the class files and serialization settings. The first call may read the class path. */
    public static long of(ActorSystem<?> system) {
        String name = system.settings().config().getString("uitto.release");
        SerializerBindings bindings = KryoCodec.get(system).bindings();
        String text = name.isEmpty()
                ? bindings.describeSetup(true)
                        .or(() -> bindings.describeSetup(false))
                        .orElseThrow()
                : name;
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }
}
