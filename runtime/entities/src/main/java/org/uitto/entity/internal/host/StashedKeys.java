package org.uitto.entity.internal.host;

import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.effect.KeyedCommand;
import scala.Option;
import scala.collection.immutable.TreeMap;

/**
 * Finds the idempotency keys of stashed commands. It reads each command once, because a full stash causes many
 * rejections. Not thread-safe.
 *
 * <p>A stashed command has passed its fence, and has no outcome yet. The rejection of its repeat is therefore reported
 * as an unknown outcome.
 */
final class StashedKeys {
    /** Stands for the key of a command that this node cannot read. No real key is empty. */
    private static final String UNREADABLE = "";

    private final KryoCodec codec;
    private final Map<StoredValue, Optional<String>> keys = new WeakHashMap<>();

    StashedKeys(KryoCodec codec) {
        this.codec = codec;
    }

    /** Returns whether a command of {@code stash} has {@code key}, or may have it. */
    boolean contains(TreeMap<Long, StoredValue> stash, String key) {
        return stash.values()
                .exists(command -> keyOf(command)
                        .filter(own -> own.equals(key) || own.equals(UNREADABLE))
                        .isPresent());
    }

    /** Returns whether the command with {@code number} has the key of an earlier one in {@code stash}. */
    boolean isRepeat(TreeMap<Long, StoredValue> stash, long number) {
        return stash.contains(number)
                && keyOf(stash.apply(number))
                        .filter(key -> contains(stash.rangeImpl(Option.empty(), Option.apply(number)), key))
                        .isPresent();
    }

    private Optional<String> keyOf(StoredValue command) {
        return keys.computeIfAbsent(command, stored -> {
            try {
                return stored.value(codec) instanceof KeyedCommand keyed ? Optional.of(keyed.key()) : Optional.empty();
            } catch (KryoSerializationException _) {
                return Optional.of(UNREADABLE);
            }
        });
    }
}
