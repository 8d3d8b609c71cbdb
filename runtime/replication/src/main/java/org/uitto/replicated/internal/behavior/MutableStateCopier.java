package org.uitto.replicated.internal.behavior;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.internal.codec.StoredValueCodec;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.copy.ChangeDetector.Change;
import org.uitto.replicated.internal.copy.DeepCopy;
import org.uitto.replicated.internal.copy.FieldLocation;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.copy.SharingAnalysis;
import org.uitto.replicated.internal.copy.ViewOfPart;

/**
 * Gives application code a private copy of each state that is not immutable, so that the versions which a replica holds (committed,
 * speculative, in a snapshot) never change. One guard serves a replicated actor, or all entities of a group. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // A state that needs no copy is the identical object.
public final class MutableStateCopier {
    private static final Logger LOG = LoggerFactory.getLogger(MutableStateCopier.class);

    /** The {@link #sizeOfChangedState} from which the state of an entity is changed in place. */
    public static final int MIN_IN_PLACE_SIZE = 200;

    /** The commands or events of each class that get a check which is too slow for all of them. */
    static final int FIRST_CALLS = 5;

    /** The size from which the scan or the copy of a state costs much more than its handlers. */
    private static final int SCAN_LIMIT = 100;

    /** The size from which the mutable state of a single actor is copied only once for a batch of committed events. */
    private static final int LARGE_SIZE = 10_000;

    /** The size above which a search for views shares arrays and the contents of library collections, to bound its memory. */
    static final long MAX_SAMPLE_SIZE = 1_000_000;

    /** The total size of the copies that uncommitted commands may hold. */
    private static final long MAX_UNCOMMITTED_SIZE = 5_000_000;

    /** The total size of the copies of states that no handler changes, after which the log says how to avoid them. */
    private static final long ADVICE_SIZE = 5_000_000;

    /** A listener for handlers that change the state that they were given. */
    public interface Listener {
        /**
         * Reports one call of a handler.
         *
         * @param message the command or the event
         * @param before the state before the call
         * @param changed the copy that the handler has changed
         * @param field the first changed field
         */
        void stateChanged(boolean byCommandHandler, Object message, Object before, Object changed, String field);

        /** Reports that a command is rejected for such a change. */
        void refused(String reason);

        /** Reports that the present command is for an entity that may use its actor, because it sees only committed states. */
        default void mayUseActor() {}
    }

    private final @Nullable StoredValueCodec serialization;
    private final @Nullable ActorSystem<?> system;
    private final @Nullable KryoCodec kryo;
    private final Map<Class<?>, Integer> batchCounts = new HashMap<>();
    private final Set<FieldLocation> sharedPlaces = new HashSet<>();
    final KnownViews views;
    private @Nullable Listener listener;
    private @Nullable Object lastImmutable;
    private boolean isChangedInPlace;
    private boolean isOfUnitTest;
    private boolean hasWarned;
    private boolean isLarge;
    private boolean wasLongScan;
    private long lastSize;
    private Class<?> lastClass = Object.class;
    private long unneededSize;

    private MutableStateCopier(@Nullable ActorSystem<?> system, @Nullable KryoCodec kryo) {
        this.system = system;
        this.kryo = kryo;
        this.views = new KnownViews(() -> system == null ? kryo : KryoCodec.get(system));
        this.serialization = system == null ? null : new StoredValueCodec(system);
    }

    /** Returns the guard of a single replicated actor, or of a test. Without a system, parts that only a serializer can copy are shared. */
    public static MutableStateCopier exact(@Nullable ActorSystem<?> system) {
        return new MutableStateCopier(system, null);
    }

    /** Returns the guard of entities, whose values are serialized as payloads. */
    public static MutableStateCopier ofEntities(KryoCodec kryo) {
        return new MutableStateCopier(null, kryo);
    }

    /** Makes {@link #changeableParts} spare a test's own objects, which it may compare by identity. Returns this. */
    public MutableStateCopier forUnitTest() {
        isOfUnitTest = true;
        return this;
    }

    /**
     * Selects the parts of an effect that may change before they are stored or sent. In a unit test nothing runs meanwhile, except the event handler.
     *
     * @param given the mutable state that the command handler got; null for an immutable one
     */
    Predicate<Object> changeableParts(@Nullable Object given, DeclaredType type) {
        if (!isOfUnitTest || given == null) {
            return _ -> !isOfUnitTest;
        }
        DeepCopy state = new DeepCopy(given, type, Long.MAX_VALUE);
        return part -> part == given || state.mayHaveHeld(part);
    }

    /** Reports each change of a state to {@code observer} from now on. */
    public void reportTo(@Nullable Listener observer) {
        listener = observer;
    }

    /** Returns the state to give to application code: a private copy, or {@code state} if it needs none. */
    <State> State forCall(State state, DeclaredType type) {
        return state == null || type.isImmutable() || state == lastImmutable ? state : copy(state, type);
    }

    /** Returns a private copy of a state of any class, or the state itself if it is immutable. */
    public Object copyOf(Object state) {
        return Immutability.followsFromClass(state) ? state : forCall(state, DeclaredType.UNKNOWN);
    }

    /** Like {@link #freeze}, for a value that no handler receives. */
    public <T> T detached(T value) {
        return freeze(value, DeclaredType.UNKNOWN, _ -> !isOfUnitTest, null);
    }

    /** Returns a private copy of {@code state}, or the state itself if it is immutable. */
    @SuppressWarnings("unchecked")
    <State> State copy(State state, DeclaredType type) {
        DeepCopy searched = views.takeCopyOf(state);
        DeepCopy copy = searched == null ? new DeepCopy(state, type, Long.MAX_VALUE) : searched;
        boolean isImmutable = copy.isComplete() && copy.value() == state;
        lastImmutable = isImmutable ? state : null;
        lastSize = copy.size();
        lastClass = state.getClass();
        wasLongScan = isImmutable && copy.hasScannedPersistent() && lastSize > SCAN_LIMIT;
        isLarge = system != null && !isImmutable && lastSize > LARGE_SIZE;
        if (!isImmutable && !isChangedInPlace && lastSize > SCAN_LIMIT) {
            noteUnneededCopy(state);
        }
        noteSharing(copy);
        return (State) completed(state, copy);
    }

    private void noteSharing(DeepCopy copy) {
        if (!copy.sharedPlaces().isEmpty()) {
            sharedPlaces.addAll(copy.sharedPlaces());
        }
        views.addAll(copy.viewsOfParts());
    }

    /** Returns whether Kryo is known to be the serializer of {@code value}. */
    boolean isWrittenByKryo(Object value) {
        if (kryo != null) {
            return kryo.isRegistered(value.getClass()) && kryo.bindings().delegateFor(value) == null;
        }
        return system != null
                && KryoCodec.get(system).isRegistered(value.getClass())
                && KryoCodec.get(system).bindings().boundTo(value.getClass()) == null;
    }

    /** Returns the fields in which some state has held a view of one of its mutable collections. */
    Set<ViewOfPart> viewsOfParts() {
        return views.all();
    }

    private void noteUnneededCopy(Object state) {
        boolean hasAdvised = unneededSize > ADVICE_SIZE;
        unneededSize += lastSize;
        if (!hasAdvised && unneededSize > ADVICE_SIZE) {
            LOG.warn(
                    "The state {} has mutable parts, so its {} values are copied for every call of a handler, although none has"
                            + " changed it so far. If none ever does, annotate the class with @{} to save the copies; see"
                            + " docs/guide/behaviors.md.",
                    state.getClass().getName(),
                    lastSize,
                    Immutable.class.getName());
        }
    }

    /** Returns a private copy of an event, which a handler may change or put into the state, or the event itself if it is immutable. */
    @SuppressWarnings("unchecked")
    <Event> Event copyOfEvent(Event event, DeclaredType type) {
        return event == null || type.isImmutable()
                ? event
                : (Event) completed(event, new DeepCopy(event, type, Long.MAX_VALUE));
    }

    /**
     * Returns a copy of a value that leaves a handler, which no later change of the handler's objects can reach. Parts that serialization
     * would not preserve stay as they are, so that the round-trip check finds them.
     *
     * @param mayChange selects the objects to copy
     * @param uncopied receives a detector for the result if it still has such parts
     */
    @SuppressWarnings("unchecked")
    <T> T freeze(T value, DeclaredType type, Predicate<Object> mayChange, @Nullable List<ChangeDetector> uncopied) {
        DeepCopy copy = DeepCopy.detached(value, type, mayChange);
        Object partial = copy.value();
        Object complete = completed(partial, copy);
        if (copy.isComplete()
                || (complete != partial
                        && ValueDiff.firstDifference(partial, complete).isEmpty())) {
            return (T) complete;
        } else if (uncopied != null) {
            uncopied.add(new ChangeDetector(partial, type));
        }
        return (T) partial;
    }

    private Object completed(Object original, DeepCopy copy) {
        if (copy.isComplete()) {
            return copy.value();
        }
        try {
            if (kryo != null) {
                return kryo.wake(kryo.rest(original));
            }
            return serialization == null ? copy.value() : serialization.read(serialization.write(original));
        } catch (IllegalArgumentException | KryoSerializationException _) {
            return copy.value(); // The log and snapshots report a value that cannot be serialized.
        }
    }

    /** Calls an event handler with {@code copy}, and learns whether it changes states in place. */
    <State> State applyEvent(State state, State copy, DeclaredType type, Object event, UnaryOperator<State> handler) {
        if (isChangedInPlace && listener == null && (hasWarned || !isLarge)) {
            return handler.apply(copy);
        }
        ChangeDetector detector = new ChangeDetector(copy, type);
        State after = handler.apply(copy);
        detector.firstChange().ifPresent(change -> changed(false, event, state, copy, change));
        return after;
    }

    /** Records that a handler has changed {@code copy}. */
    void changed(boolean byCommandHandler, Object message, Object state, Object copy, Change change) {
        isChangedInPlace = true;
        if (listener != null) {
            listener.stateChanged(byCommandHandler, message, state, copy, change.name());
        }
        if (isLarge && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The handler of {} changes {} in place, in a state of about {} values. The state is copied for"
                            + " every command, which is slow. Return a new state with persistent collections instead, see"
                            + " docs/guide/behaviors.md.",
                    message.getClass().getName(),
                    change.name(),
                    lastSize);
        }
    }

    /** Returns the exception that rejects a command. */
    IllegalStateException refusal(String reason) {
        if (listener != null) {
            listener.refused(reason);
        }
        return new IllegalStateException(reason);
    }

    /** Returns whether some state has held one mutable object in several places, directly or through a view. */
    boolean hasSharedObjects() {
        return !sharedPlaces.isEmpty() || !views.all().isEmpty();
    }

    /** Returns whether to find out if one event of a command stores an object twice and a later one changes it. */
    boolean mayShareAndChange(Object command, int eventCount) {
        if (eventCount < 2 || batchCounts.getOrDefault(command.getClass(), 0) >= FIRST_CALLS) {
            return false;
        }
        batchCounts.merge(command.getClass(), 1, Integer::sum);
        return true;
    }

    /** Returns a change to an object in one of those places. */
    Optional<Change> changeOfSharedObject(ChangeDetector detector) {
        return detector.firstChangeAt(sharedPlaces::contains);
    }

    /** Returns the names of those places. */
    List<String> sharedPlaces() {
        return sharedPlaces.stream().map(FieldLocation::toString).sorted().toList();
    }

    /** Returns whether a long scan has just proved {@code state} immutable, and the next state would be scanned again. */
    boolean hasScannedAtLength(@Nullable Object state) {
        return wasLongScan && state == lastImmutable;
    }

    /** Returns whether a handler was seen to change a state. */
    boolean isChangedInPlace() {
        return isChangedInPlace;
    }

    /** Returns the size of the last copy if handlers change states in place, and it is unlikely to hold an object twice; otherwise 0. */
    public long sizeOfChangedState() {
        return isChangedInPlace
                        && listener == null
                        && !hasSharedObjects()
                        && lastImmutable == null
                        && !SharingAnalysis.repeatsMutableClass(lastClass)
                ? lastSize
                : 0;
    }

    /** Returns whether every call copies a large state. */
    boolean copiesLargeState() {
        return isLarge;
    }

    /** Returns how many uncommitted commands may each hold a copy of the state. */
    public long maxCopyCount() {
        return isChangedInPlace || isLarge ? Math.max(1, MAX_UNCOMMITTED_SIZE / Math.max(1, lastSize)) : Long.MAX_VALUE;
    }
}
