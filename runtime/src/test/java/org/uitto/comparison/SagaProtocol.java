package org.uitto.comparison;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;

/** The types that both versions of {@link Saga} share. They are public, because one has its own class loader. */
public final class SagaProtocol {
    public static final int STASH_CAPACITY = 12;

    /** Their Kryo ids. */
    static final Config REGISTRATIONS = ConfigFactory.parseString("""
        uitto.kryo.registrations {
          "org.uitto.comparison.SagaProtocol$Task" = 1100
          "org.uitto.comparison.SagaProtocol$Do" = 1101
          "org.uitto.comparison.SagaProtocol$Get" = 1102
          "org.uitto.comparison.SagaProtocol$Finish" = 1103
          "org.uitto.comparison.SagaProtocol$Progress" = 1104
          "org.uitto.comparison.SagaProtocol$History" = 1105
        }
        """);

    private SagaProtocol() {}

    /** Starts a type of sagas. */
    public interface Starter {
        /**
         * Returns the means to send a command to an id.
         *
         * @param trace receives the id of an entity and what it has done
         */
        BiConsumer<String, Command> start(ActorSystem<?> system, Variant variant, BiConsumer<String, String> trace);
    }

    public enum Variant {
        DEFAULT,
        STOP_MESSAGE,
        REMEMBERED,
        EXTRACTOR
    }

    /** How a step learns that it is finished. The last three need the help of the sender. */
    public enum Task {
        SELF,
        TIMER,
        REPLACED_TIMER,
        PERIODIC_TIMER,
        SCHEDULE_ONCE,
        RECEIVE_TIMEOUT,
        PIPE,
        ADAPTER,
        ASK,
        WATCH,
        WATCH_WITH,
        FAILED_CHILD,
        WAIT,
        STOP,
        PASSIVATE
    }

    public interface Command {}

    /** Starts a step. The reply is its number. */
    public record Do(int number, Task task, ActorRef<Integer> replyTo) implements Command, KryoSerializable {}

    public record Get(ActorRef<History> replyTo) implements Command, KryoSerializable {}

    public record Finish(String result) implements Command, KryoSerializable {}

    /** The stop message, which is not serializable. */
    public record Goodbye() implements Command {}

    /** A step has started, or has finished if {@code task} is null. */
    public record Progress(int number, @Nullable Task task) implements KryoSerializable {}

    /** The numbers of the started steps, and the task of the last one unless that has finished. */
    public record History(List<Integer> numbers, @Nullable Task running) implements KryoSerializable {
        public History after(Progress event) {
            return new History(
                    event.task() == null
                            ? numbers
                            : Stream.concat(numbers.stream(), Stream.of(event.number()))
                                    .toList(),
                    event.task());
        }

        public int last() {
            return numbers.getLast();
        }
    }
}
