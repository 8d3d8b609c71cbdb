package org.uitto.replicated.internal.effect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Keeps the idempotency keys of one test apart from those of earlier tests in the same actor system. Stored keys outlive their entities, and no
 * command removes them all. Thread-safe.
 */
public final class KeyScope implements Extension {
    private static final ExtensionId<KeyScope> ID = new ExtensionId<>() {
        @Override
        public KeyScope createExtension(ActorSystem<?> system) {
            return new KeyScope();
        }
    };

    /** 0 outside of tests. */
    private final AtomicInteger number = new AtomicInteger();

    private KeyScope() {}

    public static KeyScope of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Makes all keys that this system sends from now on differ from the earlier ones. */
    public void startNext() {
        number.incrementAndGet();
    }

    /** Returns the key to send for the application's {@code key}. */
    public String qualify(String key) {
        int current = number.get();
        return current == 0 ? key : current + "/" + UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
    }
}
