package org.uitto.replicated.internal.machine;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoSerializationException;

class CodeChecksumTest {
    private static final class Release extends ClassLoader {
        Class<?> defineState() {
            byte[] code = ClassFile.of().build(ClassDesc.of("State"), _ -> {});
            return defineClass("State", code, 0, code.length);
        }
    }

    /** The behavior belongs to a class loader that outlives that of the state. */
    @Test
    void theCacheDoesNotKeepAReleaseFromBeingUnloaded() throws KryoSerializationException {
        WeakReference<Class<?>> state = stateWithChecksum();

        long deadlineNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!state.refersTo(null) && System.nanoTime() - deadlineNanos < 0) {
            System.gc();
        }

        assertNull(state.get());
    }

    private static WeakReference<Class<?>> stateWithChecksum() throws KryoSerializationException {
        Class<?> state = new Release().defineState();
        ActorTestKit kit = ActorTestKit.create();
        try {
            new CodeChecksum(List.of(Release.class, state))
                    .of(kit.system(), "state")
                    .compute(new byte[0]);
        } finally {
            kit.shutdownTestKit();
        }
        return new WeakReference<>(state);
    }
}
