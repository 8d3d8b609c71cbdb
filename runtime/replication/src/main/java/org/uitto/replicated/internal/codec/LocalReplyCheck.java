package org.uitto.replicated.internal.codec;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Warns about a reply that reaches its caller only because it stays in its process. Released programs rely on such replies, so they are not
 * rejected. It serializes the first reply of each class in an actor system. Thread-safe.
 */
final class LocalReplyCheck implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplyCheck.class);

    static final ExtensionId<LocalReplyCheck> ID = new ExtensionId<>() {
        @Override
        public LocalReplyCheck createExtension(ActorSystem<?> system) {
            return new LocalReplyCheck();
        }
    };

    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    private LocalReplyCheck() {}

    /** Logs a warning if {@code reply} is the first of its class, and {@code codec} cannot serialize it. */
    void check(Object reply, ValueCodec codec) {
        Object content = innermostOf(reply);
        if (content == null || checked.contains(content.getClass()) || !checked.add(content.getClass())) {
            return;
        }
        try {
            codec.write(List.of(reply));
        } catch (CodecException e) {
            LOG.warn(
                    "A reply with a {} cannot be serialized. It was delivered because its caller is on the replica's node; for a caller on"
                            + " any other node, the command is rejected. {}",
                    content.getClass().getName(),
                    e.getMessage());
        }
    }

    /** Returns the content of wrappers, and the first value of collections. Null for an error, which needs no serializer. */
    private static @Nullable Object innermostOf(Object reply) {
        Object value = reply;
        for (int depth = 0; depth < 4; depth++) { // A collection may contain itself.
            if (value instanceof StatusReply<?> status && status.isError()) {
                return null;
            }
            Object inner = value instanceof Map<?, ?> map
                    ? firstOf(map.values())
                    : value instanceof Collection<?> all ? firstOf(all) : SerializerChoice.contentOf(value);
            if (inner == null) {
                break;
            }
            value = inner;
        }
        return value;
    }

    private static @Nullable Object firstOf(Collection<?> values) {
        return values.isEmpty() ? null : values.iterator().next();
    }
}
