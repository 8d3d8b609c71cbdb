package org.uitto.laboratory.simulate.program;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.Sharing;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Change;
import org.uitto.laboratory.simulate.program.Values.Command;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.testkit.internal.world.SimulationConfig;

/** A release of the application. It runs in an actor system of its own, with its own version of {@link VersionedState}. */
public final class Release {
    private static final String SETTING = "uitto.release";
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

    /** Creates the values whose classes depend on the release. It is public because another class loader implements it. */
    public interface StateFactory {
        State create(List<Long> items, long sum, long alarm, Entry last);

        Values.Changeable mutable();

        State adapted(State state);

        /** Returns a {@link Command}. That return type would make the verifier load its class in every release. */
        Object message(Action action, ActorRef<StatusReply<View>> replyTo, String level);
    }

    /** The code of the procedures in one release. */
    interface ProcedureBody {
        Object perform(Transaction tx, long id, int number);
    }

    /** Set when a process of this release starts or calls a procedure. */
    @Nullable
    ProcedureBody procedureBody;

    private final Program program;
    private final Set<Edit> edits;
    private final ClassLoader loader;
    private final StateFactory states;
    private final State emptyState;

    Release(Program program, Set<Edit> edits) {
        this.program = program;
        this.edits = new TreeSet<>(edits);
        this.loader = new ReleaseClassLoader(
                this,
                Map.of(
                        "Items",
                        version(Edit.CLASS_TO_RECORD),
                        "Count",
                        version(Edit.WIDEN_TO_LONG, Edit.WIDEN_TO_BOXED),
                        "Sum",
                        sumVersion(),
                        "Alarm",
                        announcesRemovals(program, edits) ? 3 : version(Edit.REMOVE_JDK_FIELD),
                        "Last",
                        version(Edit.RENAME_FIELD),
                        "Pair",
                        version(Edit.REORDER_FIELDS),
                        "Level",
                        version(Edit.ADD_CONSTANT, Edit.RENAME_CONSTANT),
                        "Guard",
                        version(Edit.BUG)));
        try {
            this.states = loader.loadClass(VersionedState.Factory.class.getName())
                    .asSubclass(StateFactory.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The state of release " + this + " cannot be loaded", e);
        }
        this.emptyState = state(List.of(), 0, 0, Entry.NONE);
    }

    private int sumVersion() {
        if (has(Edit.REMOVE_MIGRATION)) {
            return program.has(Feature.OLDEST_READABLE) ? 6 : 4;
        } else if (has(Edit.FILL_FIELD)) {
            return has(Edit.OMIT_VERSION) ? 3 : program.logsStates() ? 9 : 5;
        }
        return has(Edit.KEEP_VERSION) ? 0 : version(Edit.ADD_FIELD);
    }

    /** Returns the {@code @SchemaVersion} of the part with the migration in a release. */
    static int schemaVersion(Set<Edit> edits) {
        return (edits.contains(Edit.KEEP_VERSION) ? 2 : 1)
                + (edits.contains(Edit.FILL_FIELD) && !edits.contains(Edit.OMIT_VERSION) ? 1 : 0);
    }

    /** Returns whether a release still has the field of {@link Edit#REMOVE_JDK_FIELD}, and lists it as removed. */
    static boolean announcesRemovals(Program program, Set<Edit> edits) {
        return program.logsStates()
                && !edits.contains(Edit.REMOVE_JDK_FIELD)
                && !edits.contains(Edit.OMIT_ANNOUNCEMENT);
    }

    static Release of(ActorSystem<?> system) {
        return ((ReleaseClassLoader) system.dynamicAccess().classLoader().getParent()).release();
    }

    boolean has(Edit edit) {
        return edits.contains(edit);
    }

    /** Returns the class name of its only procedure. */
    String procedureName() {
        return VersionedProcedure1.class.getName().replaceFirst("1$", has(Edit.REPLACE_PROCEDURE) ? "B" : "A");
    }

    @SuppressWarnings("unchecked") // See VersionedProcedure1.
    Procedure<Object> procedure(long id, int number) {
        try {
            return (Procedure<Object>) loader.loadClass(procedureName())
                    .getConstructor(long.class, int.class)
                    .newInstance(id, number);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The procedure of release " + this + " cannot be loaded", e);
        }
    }

    /** Runs a generated transaction with the code of the release that has loaded {@code procedure}. */
    public static Object perform(Procedure<?> procedure, Transaction tx, long id, int number) {
        Release release = ((ReleaseClassLoader) procedure.getClass().getClassLoader()).release();
        return Objects.requireNonNull(release.procedureBody).perform(tx, id, number);
    }

    boolean namesSharedLog() {
        return has(Edit.ADD_SHARED_LOG) && !has(Edit.REMOVE_SHARED_LOG);
    }

    Set<Edit> edits() {
        return new TreeSet<>(edits);
    }

    /** Returns 1, plus the number of {@code steps} that this release has. */
    int version(Edit... steps) {
        return 1 + (int) Stream.of(steps).filter(this::has).count();
    }

    Command command(Action action, ActorRef<StatusReply<View>> replyTo) {
        return has(Edit.CHANGE_COMMAND)
                ? new Values.Command2(null, action, replyTo)
                : new Values.Command1(action, replyTo);
    }

    /** Like {@link #command}, but also fills the fields that this release has added. */
    Command fullCommand(Action action, ActorRef<StatusReply<View>> replyTo) {
        return has(Edit.USE_COMMAND_FIELD) ? new Values.Command2("new", action, replyTo) : command(action, replyTo);
    }

    State state(List<Long> items, long sum, long alarm, Entry last) {
        return states.create(items, sum, alarm, last);
    }

    Command message(Action action, ActorRef<StatusReply<View>> replyTo) {
        return has(Edit.USE_CLASS)
                ? (Command) states.message(action, replyTo, has(Edit.USE_CONSTANT) ? "MIDDLE" : "HIGH")
                : fullCommand(action, replyTo);
    }

    Values.Changeable mutableState() {
        return program.has(Operation.UPDATE) ? states.mutable() : new Values.MutableState();
    }

    /** Returns the result of the snapshot adapter. */
    State adapted(State state) {
        return program.has(Operation.UPDATE)
                ? states.adapted(state)
                : new Values.AdaptedState(state.items(), state.sum(), state.alarm(), state.last());
    }

    /** Returns the same instance each time. */
    State emptyState() {
        return emptyState;
    }

    SimulationConfig config() {
        List<String> lines = new ArrayList<>(program.settings());
        lines.add(SETTINGS + SETTING + " = \"" + this + "\"");
        lines.add(setting(
                "pekko.actor.serialization-bindings",
                Values.Value.class,
                program.has(Feature.JACKSON) ? "jackson-json" : "uitto-kryo"));
        lines.add("uitto.entities.absent-types = [Cart, Meter, Tally]");
        lines.add("uitto.entities.shared-log = " + (namesSharedLog() ? Sharing.LOG : "none"));
        if (!program.has(Feature.JACKSON)) {
            lines.addAll(kryoIds());
        } else if (has(Edit.ADD_FIELD)) {
            Class<?> migration = has(Edit.REMOVE_MIGRATION)
                    ? StateMigration.Refusing.class
                    : has(Edit.FILL_FIELD) ? StateMigration.class : StateMigration.Forward.class;
            Stream.of(VersionedState.class, VersionedState.Mutable.class, VersionedState.Adapted.class)
                    .forEach(state -> lines.add(
                            setting("pekko.serialization.jackson.migrations", state, '"' + migration.getName() + '"')));
        }
        return SimulationConfig.of(ConfigFactory.parseString(String.join("\n", lines)))
                .withClasses(loader);
    }

    /** The command keeps its id, because its name changes. Only a class without an id declares the JDK classes of its fields. */
    private List<String> kryoIds() {
        boolean allowsNames = !program.has(Operation.UPGRADE);
        List<String> lines = new ArrayList<>();
        lines.add(setting(
                "uitto.kryo.registrations",
                has(Edit.CHANGE_COMMAND) ? Values.Command2.class : Values.Command1.class,
                FIRST_KRYO_ID));
        Stream.concat(
                        Stream.of(
                                VersionedState.class,
                                Kind.class,
                                Action.class,
                                Change.class,
                                Entry.class,
                                View.class,
                                Values.MutableState.class,
                                VersionedState.Mutable.class,
                                VersionedState.Adapted.class,
                                AddedType.Increment.class,
                                AddedType.Total.class,
                                Values.AdaptedChange.class,
                                Values.AdaptedState.class),
                        Stream.of(VersionedState.class.getRecordComponents()).map(RecordComponent::getType))
                .forEach(type -> lines.add(setting(
                        has(Edit.REMOVE_IDS) || (type == VersionedState.Alarm1.class && allowsNames)
                                ? "uitto.kryo.former-ids"
                                : "uitto.kryo.registrations",
                        type,
                        FIRST_KRYO_ID + lines.size())));
        if (has(Edit.ADD_CLASS)) {
            lines.add(setting("uitto.kryo.registrations", VersionedState.Message.class, FIRST_KRYO_ID - 2));
        }
        if (!allowsNames) {
            lines.add(setting("uitto.kryo.registrations", Currency.class, FIRST_KRYO_ID - 1));
        }
        return lines;
    }

    private static String setting(String path, Class<?> type, Object value) {
        return path + ".\"" + type.getName() + "\" = " + value;
    }

    @Override
    public String toString() {
        return edits.toString();
    }
}
