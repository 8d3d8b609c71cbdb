package org.uitto.versions;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An actor whose events, state and replies are plain values of the JDK. */
final class Basket extends ReplicatedBehavior<Basket.Command, List<String>, Map<String, Integer>> {
    static final String CLASSES = """
            uitto.kryo.registrations."org.uitto.versions.Basket$Command" { Put = 3000, Show = 3001 }
            """;

    sealed interface Command extends KryoSerializable {}

    record Put(List<String> items, ActorRef<List<String>> replyTo) implements Command {}

    record Show(ActorRef<List<String>> replyTo) implements Command {}

    @Override
    protected Map<String, Integer> emptyState() {
        return Map.of();
    }

    @Override
    protected CommandHandler<Command, List<String>, Map<String, Integer>> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Put.class, (_, put) -> Effect().persist(put.items()).thenReply(put.replyTo(), Basket::items))
                .onCommand(Show.class, (state, show) -> Effect().reply(show.replyTo(), items(state)))
                .build();
    }

    private static List<String> items(Map<String, Integer> state) {
        return state.keySet().stream().sorted().toList();
    }

    @Override
    protected EventHandler<Map<String, Integer>, List<String>> eventHandler() {
        return (state, items) -> {
            Map<String, Integer> more = new HashMap<>(state);
            items.forEach(item -> more.merge(item, 1, Integer::sum));
            return Map.copyOf(more);
        };
    }
}
