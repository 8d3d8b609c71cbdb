package org.uitto.comparison;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.TestException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.comparison.Script.Handler;
import org.uitto.kryo.KryoSerializable;

/** The types that both versions of {@link ScriptedEntity} share. They are public, because one has its own class loader. */
public final class Protocol {
    /** The tag of all events. */
    public static final String TAG = "all";

    /** The last message to each recipient, and therefore the result of an ask that had no reply. */
    public static final String END = "end";

    private Protocol() {}

    /** The operations of Cluster Sharding that a script needs. */
    public interface Sharding {
        void init(ActorSystem<?> system);

        void tell(ActorSystem<?> sender, String id, Command command);

        CompletionStage<String> ask(
                ActorSystem<?> sender, String id, Function<ActorRef<String>, Command> command, Duration timeout);
    }

    public interface Command extends KryoSerializable {}

    /** A command of a script. There is a class for each number of references, as in an application. */
    public interface Run extends Command {
        int number();

        List<Handler> handlers();

        List<ActorRef<String>> references();
    }

    public record WithoutReference(int number, List<Handler> handlers) implements Run {
        @Override
        public List<ActorRef<String>> references() {
            return List.of();
        }
    }

    public record WithReplyTo(int number, List<Handler> handlers, ActorRef<String> replyTo) implements Run {
        @Override
        public List<ActorRef<String>> references() {
            return List.of(replyTo);
        }
    }

    public record WithCopyTo(int number, List<Handler> handlers, ActorRef<String> replyTo, ActorRef<String> copyTo)
            implements Run {
        @Override
        public List<ActorRef<String>> references() {
            return List.of(replyTo, copyTo);
        }
    }

    public record GetState(ActorRef<String> replyTo) implements Command {}

    /** Sends {@link #END} to the recipients. */
    public record Finish(List<ActorRef<String>> recipients) implements Command {}

    public interface Event extends KryoSerializable {
        String label();
    }

    public record Changed(String label, boolean isValid) implements Event {}

    public record Toggled(String label, List<ActorRef<String>> actors) implements Event {}

    /** The state. Its hash depends on all events and on their order. */
    public record State(int hash, List<ActorRef<String>> subscribers) implements KryoSerializable {
        public State apply(Event event) {
            if (event instanceof Changed changed && !changed.isValid()) {
                throw new TestException(event.label());
            }
            List<ActorRef<String>> next = new ArrayList<>(subscribers);
            if (event instanceof Toggled toggled) {
                for (ActorRef<String> actor : toggled.actors()) {
                    if (!next.remove(actor)) {
                        next.add(actor);
                    }
                }
            }
            return new State(Math.floorMod(31 * hash + event.label().hashCode(), 99_991), List.copyOf(next));
        }

        @Override
        public String toString() {
            return hash + "/" + subscribers.size();
        }
    }
}
