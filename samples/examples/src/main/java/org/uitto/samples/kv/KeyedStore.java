package org.uitto.samples.kv;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * A replicated key-value store of strings: an example of a replicated actor whose state is a large immutable map.
 *
 * <p>All commands, including reads, are linearizable. Size limits are enforced in the command handler, so no event,
 * reply or snapshot can become too large.
 */
public final class KeyedStore extends ReplicatedBehavior<KeyedStore.Command, KeyedStore.Event, Entries> {
    /** The name of the actor on every node. */
    public static final String NAME = "kv";

    /** The maximum length of a key. */
    public static final int MAX_KEY_CHARACTERS = 256;

    /** The maximum length of a value. At three bytes per character it fits in an event and a reply. */
    public static final int MAX_VALUE_CHARACTERS = 32 * 1024;

    /** The maximum total length of all keys and values. At three bytes per character it fits in a snapshot. */
    public static final long MAX_STORE_CHARACTERS = 64L * 1024 * 1024;

    /** The maximum number of keys in a reply to {@link ListKeys}. */
    static final int PAGE_SIZE = 100;

    /** The commands of the store. */
    public sealed interface Command extends KryoSerializable {}

    /** Asks for the value of {@code key}. */
    public record Get(String key, ActorRef<Found> replyTo) implements Command {}

    /** Sets {@code key} to {@code value}. */
    public record Put(String key, String value, ActorRef<Changed> replyTo) implements Command {}

    /** Appends {@code suffix} to the value of {@code key}, creating the key if it does not exist. */
    public record Append(String key, String suffix, ActorRef<Changed> replyTo) implements Command {}

    /** Sets {@code key} to {@code value} if its current value is {@code expected}. */
    public record CompareAndSet(String key, String expected, String value, ActorRef<Swapped> replyTo)
            implements Command {}

    /** Deletes {@code key}. */
    public record Delete(String key, ActorRef<Changed> replyTo) implements Command {}

    /** Requests the next page of keys after {@code after}; an empty string starts at the first key. */
    public record ListKeys(String after, ActorRef<Keys> replyTo) implements Command {}

    /** The events of the store. */
    public sealed interface Event extends KryoSerializable {}

    /** {@code key} was set to {@code value}. */
    public record Stored(String key, String value) implements Event {}

    /** {@code suffix} was appended to the value of {@code key}. */
    public record Appended(String key, String suffix) implements Event {}

    /** {@code key} was deleted. */
    public record Deleted(String key) implements Event {}

    /** The value of a key; empty if it has none. */
    public record Found(Optional<String> value) implements KryoSerializable {}

    /** The reply to a write; {@code existed} is whether the key existed before. */
    public record Changed(boolean existed) implements KryoSerializable {}

    /** The reply to {@link CompareAndSet}: whether the value matched and was replaced. */
    public record Swapped(boolean swapped) implements KryoSerializable {}

    /** A page of keys, in order; {@code more} is whether further keys follow. */
    public record Keys(List<String> keys, boolean more) implements KryoSerializable {}

    @Override
    protected Entries emptyState() {
        return Entries.NONE;
    }

    @Override
    protected CommandHandler<Command, Event, Entries> commandHandler() {
        return (state, command) -> switch (command) {
            case Get get -> Effect().reply(get.replyTo(), new Found(state.get(get.key())));
            case Put put -> {
                checkFits(state, put.key(), put.value());
                yield change(state, new Stored(put.key(), put.value()), put.key(), put.replyTo());
            }
            case Append append -> {
                checkFits(state, append.key(), state.get(append.key()).orElse("") + append.suffix());
                yield change(state, new Appended(append.key(), append.suffix()), append.key(), append.replyTo());
            }
            case CompareAndSet compare -> compareAndSet(state, compare);
            case Delete delete ->
                state.get(delete.key()).isEmpty()
                        ? Effect().reply(delete.replyTo(), new Changed(false))
                        : change(state, new Deleted(delete.key()), delete.key(), delete.replyTo());
            case ListKeys list -> Effect().reply(list.replyTo(), keys(state, list.after()));
        };
    }

    private Effect<Event, Entries> change(Entries state, Event event, String key, ActorRef<Changed> replyTo) {
        boolean existed = state.get(key).isPresent();
        return Effect().persist(event).thenReply(replyTo, _ -> new Changed(existed));
    }

    private Effect<Event, Entries> compareAndSet(Entries state, CompareAndSet cas) {
        checkFits(state, cas.key(), cas.value());
        if (!state.get(cas.key()).equals(Optional.of(cas.expected()))) {
            return Effect().reply(cas.replyTo(), new Swapped(false));
        }
        return Effect().persist(new Stored(cas.key(), cas.value())).thenReply(cas.replyTo(), _ -> new Swapped(true));
    }

    private static Keys keys(Entries state, String after) {
        List<String> keys = state.keysAfter(after, PAGE_SIZE + 1);
        boolean more = keys.size() > PAGE_SIZE;
        return new Keys(List.copyOf(more ? keys.subList(0, PAGE_SIZE) : keys), more);
    }

    /**
     * Checks the size of a key and of a value or suffix.
     *
     * @throws IllegalArgumentException with a message for the user, if either is out of range
     */
    public static void checkSizes(String key, String value) {
        if (key.isEmpty() || key.length() > MAX_KEY_CHARACTERS) {
            throw new IllegalArgumentException("A key of " + key.length()
                    + " characters can't be stored: it must have 1 to " + MAX_KEY_CHARACTERS);
        } else if (value.length() > MAX_VALUE_CHARACTERS) {
            throw new IllegalArgumentException("The value of key \"" + key + "\" would have " + value.length()
                    + " characters: it may have " + MAX_VALUE_CHARACTERS + " at most");
        }
    }

    /** Rejects the command if storing {@code value} under {@code key} would exceed a limit. */
    private static void checkFits(Entries state, String key, String value) {
        checkSizes(key, value);
        if (state.characterCount() + state.growth(key, value) > MAX_STORE_CHARACTERS) {
            throw new IllegalArgumentException("The store is full: it holds " + state.characterCount() + " of at most "
                    + MAX_STORE_CHARACTERS + " characters. Delete something first");
        }
    }

    @Override
    protected EventHandler<Entries, Event> eventHandler() {
        return (state, event) -> switch (event) {
            case Stored stored -> state.with(stored.key(), stored.value());
            case Appended appended ->
                state.with(appended.key(), state.get(appended.key()).orElse("") + appended.suffix());
            case Deleted deleted -> state.without(deleted.key());
        };
    }
}
