package org.uitto.laboratory.simulate.program;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.testkit.SimulationConfig;

/** The releases of the application. Each runs in an actor system of its own, which stores its classes under the same ids and manifests as the others. */
enum Release {
    FIRST(Values.Command1.class, Values.State1.class),
    SECOND(Values.Command2.class, Values.State2.class),
    THIRD(Values.Command2.class, Values.State3.class);

    private static final String SETTING = "program.release";
    private static final int FIRST_KRYO_ID = 2000;

    /** The size limits are those of the simulated nodes. */
    private static final String SETTINGS = """
            uitto.events.keep = all
            uitto.erasure.delay = 300 ms
            uitto.pieces.max-bytes = 64 KiB
            uitto.proxy.max-command-bytes = 64 KiB
            uitto.replica.max-event-bytes = 64 KiB
            pekko.cluster.sharding.entity-restart-backoff = 200 ms
            """;

    private final Class<?> commandClass;
    private final Class<?> stateClass;

    Release(Class<?> commandClass, Class<?> stateClass) {
        this.commandClass = commandClass;
        this.stateClass = stateClass;
    }

    static Release of(ActorSystem<?> system) {
        return system.settings().config().getEnum(Release.class, SETTING);
    }

    /** Returns the serialized classes. The position of a class determines its Kryo id and its manifest. */
    List<Class<?>> classes() {
        return List.of(
                commandClass,
                stateClass,
                Values.Kind.class,
                Action.class,
                Values.Change.class,
                Entry.class,
                View.class,
                Values.MutableState.class,
                Values.AdaptedChange.class,
                Values.AdaptedState.class);
    }

    Command command(Action action, ActorRef<StatusReply<View>> replyTo) {
        return this == FIRST ? new Values.Command1(action, replyTo) : new Values.Command2(null, action, replyTo);
    }

    /** Like {@link #command}, but also fills the fields that this release has added. */
    Command fullCommand(Action action, ActorRef<StatusReply<View>> replyTo) {
        return this == FIRST ? command(action, replyTo) : new Values.Command2("new", action, replyTo);
    }

    /** Returns an immutable state. */
    State state(List<Long> items, long sum, long alarm, Entry last) {
        return switch (this) {
            case FIRST -> new Values.State1(items, sum, alarm, last);
            case SECOND -> new Values.State2(items, sum, null, alarm, last);
            case THIRD -> new Values.State3(items, Long.toString(sum), alarm, last);
        };
    }

    SimulationConfig config(Program program) {
        StringBuilder text = new StringBuilder(SETTINGS + SETTING + " = " + name() + "\n");
        program.settings().forEach(setting -> text.append(setting).append('\n'));
        
        text.append("pekko.actor.serialization-bindings.\"" + Values.Value.class.getName() + "\" = ");
        if (program.has(Feature.JACKSON)) {
            text.append("program\npekko.actor.serializers.program = \"" + JsonSerializer.class.getName() + "\"");
        } else {
            text.append("uitto-kryo");
            int id = FIRST_KRYO_ID;
            for (Class<?> type : classes()) {
                // The releases share a class path, on which the versions of a class cannot have one name.
                boolean isNamed = program.has(Feature.NO_IDS)
                        && (this != FIRST || !program.has(Operation.UPDATE))
                        && type != commandClass
                        && type != stateClass;
                text.append("\nuitto.kryo." + (isNamed ? "former-ids" : "registrations") + ".\"" + type.getName()
                        + "\" = " + id++);
            }
        }
        return SimulationConfig.of(ConfigFactory.parseString(text.toString()));
    }
}
