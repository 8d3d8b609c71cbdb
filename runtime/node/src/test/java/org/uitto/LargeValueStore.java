package org.uitto;

import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A key-value store for values of any size. */
public final class LargeValueStore
        extends ReplicatedBehavior<LargeValueStore.Command, LargeValueStore.Stored, LargeValueStore.State> {
    /** Kryo registrations. */
    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.LargeValueStore$Put" = 1010
              "org.uitto.LargeValueStore$Swap" = 1011
              "org.uitto.LargeValueStore$Get" = 1012
              "org.uitto.LargeValueStore$Stored" = 1013
              "org.uitto.LargeValueStore$State" = 1014
            }
            """;

    public sealed interface Command extends KryoSerializable {}

    /** Replies with the length of the value. */
    public record Put(String key, String value, ActorRef<Integer> replyTo) implements Command {}

    /** Replies with the previous value. */
    public record Swap(String key, String value, ActorRef<String> replyTo) implements Command {}

    /** Replies with the value. */
    public record Get(String key, ActorRef<String> replyTo) implements Command {}

    public record Stored(String key, String value) implements KryoSerializable {}

    public record State(Map<String, String> values) implements KryoSerializable {
        String at(String key) {
            return values.getOrDefault(key, "");
        }
    }

    @Override
    protected State emptyState() {
        return new State(Map.of());
    }

    @Override
    protected CommandHandler<Command, Stored, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Put.class,
                        (_, command) -> Effect()
                                .persist(new Stored(command.key(), command.value()))
                                .thenReply(
                                        command.replyTo(),
                                        after -> after.at(command.key()).length()))
                .onCommand(
                        Swap.class,
                        (state, command) -> Effect()
                                .persist(new Stored(command.key(), command.value()))
                                .thenReply(command.replyTo(), _ -> state.at(command.key())))
                .onCommand(Get.class, (state, command) -> Effect().reply(command.replyTo(), state.at(command.key())))
                .build();
    }

    @Override
    protected EventHandler<State, Stored> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Stored.class, (state, event) -> {
                    Map<String, String> values = new java.util.TreeMap<>(state.values());
                    values.put(event.key(), event.value());
                    return new State(Map.copyOf(values));
                })
                .build();
    }
}
