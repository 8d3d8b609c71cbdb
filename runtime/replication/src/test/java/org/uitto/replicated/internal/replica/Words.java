package org.uitto.replicated.internal.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;

/** A behavior for the replica and proxy tests, which keeps a list of words. */
public final class Words extends ReplicatedBehavior<Words.Command, Words.Said, Words.Memory> {

    public sealed interface Command {}

    /** Remembers a word; the reply is all words so far. */
    public record Say(String word, ActorRef<String> replyTo) implements Command, KryoSerializable {}

    /** The reply is all words so far. */
    public record Recall(ActorRef<String> replyTo) implements Command, KryoSerializable {}

    /** Runs an effect that the test supplies. Never serialized. */
    public record Act(BiFunction<EffectFactory<Said, Memory>, Memory, Effect<Said, Memory>> how) implements Command {}

    /** Cannot be serialized. */
    public record Unsendable(ActorRef<String> replyTo) implements Command {}

    /** The event. The event handler throws for the word "unspeakable". */
    public record Said(String word) implements KryoSerializable {}

    /** The state. */
    public record Memory(List<String> words) implements KryoSerializable {
        String all() {
            return String.join(" ", words);
        }

        Memory and(String word) {
            List<String> more = new ArrayList<>(words);
            more.add(word);
            return new Memory(List.copyOf(more));
        }
    }

    private final List<String> signals;

    /** @param signals receives each signal, with the words at that moment */
    Words(List<String> signals) {
        this.signals = signals;
    }

    /** Returns the Kryo registrations. */
    public static Config registrations() {
        return ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.replicated.internal.replica.Words$Say" = 2001
              "org.uitto.replicated.internal.replica.Words$Recall" = 2002
              "org.uitto.replicated.internal.replica.Words$Said" = 2003
              "org.uitto.replicated.internal.replica.Words$Memory" = 2004
            }
            """);
    }

    @Override
    protected Memory emptyState() {
        return new Memory(List.of());
    }

    @Override
    protected CommandHandler<Command, Said, Memory> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Say.class,
                        (_, say) -> Effect().persist(new Said(say.word())).thenReply(say.replyTo(), Memory::all))
                .onCommand(Recall.class, (state, recall) -> Effect().reply(recall.replyTo(), state.all()))
                .onCommand(Act.class, (state, act) -> act.how().apply(Effect(), state))
                .build();
    }

    @Override
    protected EventHandler<Memory, Said> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Said.class, (state, said) -> {
                    if (said.word().equals("unspeakable")) {
                        throw new IllegalArgumentException("that word can't be said");
                    }
                    return state.and(said.word());
                })
                .build();
    }

    @Override
    protected SignalHandler<Memory> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.class, (state, signal) -> signals.add(signal + " [" + state.all() + "]"))
                .build();
    }
}
