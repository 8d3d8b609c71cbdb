package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.ViewStatus;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.Stores;

/**
 * Keeps most of a state on disk, if this node's settings say so. The replica loads what commands and events need before
 * it passes them to the {@link StateMachine}. Each method is called on the replica's thread and does not block. The
 * methods from {@link #load} on need a store that {@link #usesDisk}, except for the snapshots of a shared log.
 */
public interface StateStore<State> {
    /**
     * What a replica provides to its store.
     *
     * @param replica runs a task on the replica's thread, which then trims its states and resumes what has waited
     * @param onFailure called by such a task
     * @param roomCheck throws if the heap is exhausted; for any thread
     * @param requestSnapshot starts a snapshot as soon as one is possible
     * @param isVersionKnown whether the replica has received the group's protocol version
     * @param onStateClass receives the class of each state that a handler has returned, in its stored form
     * @param handOver returns the committed state for a new group; empty if the state has diverged, or lacks events
     */
    record Setup(
            String group,
            Stores stores,
            Executor replica,
            Consumer<StoreException> onFailure,
            Runnable roomCheck,
            Runnable requestSnapshot,
            BooleanSupplier isVersionKnown,
            Consumer<Class<?>> onStateClass,
            Supplier<Optional<InheritedState>> handOver) {}

    /** The value of a snapshot, and the files in its folder. It has none if the value is the whole state.
     *
     * @param rewriteProgress how far the records in the files have been rewritten; empty if that is unknown
     * @param hasErasedData for {@link #open}: whether the files may still have erased entities
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Saved(Object value, String folder, List<StoreFile> files, byte[] rewriteProgress, boolean hasErasedData) {
        public Saved(Object value, String folder, List<StoreFile> files, byte[] rewriteProgress) {
            this(value, folder, files, rewriteProgress, false);
        }

        public Saved(Object value, String folder, List<StoreFile> files) {
            this(value, folder, files, new byte[0]);
        }

        public static Saved of(Object value) {
            return new Saved(value, "", List.of());
        }
    }

    /** Some or all slices of a state, on the heap. */
    record Sample<State>(State state, boolean isComplete) {}

    /**
     * What the store knows of other versions of the application's classes.
     *
     * @param differences collects, until the replica drains it, how the states that were read or rewritten differ from
     *     the classes
     * @param isRewriting whether some records on disk have not been checked yet
     * @param onDisk the classes of which records on disk are known to have other versions
     * @param isPostponed whether old records are still left unchanged; see {@link #onRolledOut}
     * @param isChecking whether readiness waits for the check of the records
     *
     * @param unreadable the failed entities, and the records on disk that would fail theirs
     */
    record Versions(
            VersionDifferences differences,
            boolean isRewriting,
            Set<String> onDisk,
            boolean isPostponed,
            boolean isChecking,

            UnreadableValues unreadable) {
        /** For a state machine without a store. */
        public static final Versions NONE = onHeap(new VersionDifferences(), UnreadableValues.NONE);

        public static Versions onHeap(VersionDifferences differences, UnreadableValues unreadable) {
            return new Versions(differences, false, Set.of(), false, false, unreadable);
        }
    }

    /** Returns whether the settings select the disk. The state is then always there. */
    boolean usesDisk();

    /**
     * Returns the state of a snapshot of either kind, in the store that this node uses. An inherited state needs an
     * unused folder.
     */
    CompletionStage<State> open(Saved snapshot);

    /** Returns whether it is still opening a part of the committed state, for which later entries and reads wait. */
    default boolean isOpening() {
        return false;
    }

    /** Releases an opened state that is never committed. Ignores any other value. */
    void discard(Object value);

    /**
     * Takes the committed state after each change, starts to write it if that is due, and returns it {@linkplain #trim
     * trimmed}.
     */
    State onCommitted(State state);

    /** Returns an equal state without the changes that have been written. */
    State trim(State state);

    /** Returns whether commands or events can be handled in this step of the replica without reading from disk. */
    boolean isLoaded(State state, List<?> commandsOrEvents);

    Versions versions();

    /** Allows old records to be rewritten, because all members run the release of this node. */
    void onRolledOut();

    List<ViewStatus> views();

    /**
     * Returns the checksums of the views' rows in a state on the heap; empty if there are none. Blocks, on any thread.
     */
    byte[] checksumsOfViews(State state);

    /**
     * Returns tasks that compare some of the served rows with their functions, and disable the views that differ. They
     * block, and each must run once before the next call.
     */
    List<Runnable> checksOfViews();

    /**
     * Disables the views whose functions are not those of another process.
     *
     * @param source where the other checksums are from, in words
     */
    void compareViews(byte[] own, byte[] other, String source);

    /** Undoes {@link #compareViews} for a process that has ended. */
    void forgetViewDifferences(String source);

    /** Returns the views that the heap store has built, for its snapshot; empty if there are none. For any thread. */
    byte[] builtViews();

    /** Takes the {@link #builtViews} of the snapshot that was just restored. */
    void restoreBuiltViews(byte[] views);

    /**
     * Loads what commands or events need. {@code then} runs in any case, and its caller checks {@link #isLoaded} again.
     */
    void load(State state, List<?> commandsOrEvents, Runnable then);

    /** Like {@link #load}, but blocks. Only a procedure whose reads cannot be foreseen needs that. */
    void loadNow(State state, List<?> commands);

    /**
     * Removes the entities that were erased up to {@code index} from the files, while writes continue. Calls with the
     * same index share one purge. It must have succeeded before the next {@link #save}.
     */
    CompletionStage<?> purge(State state, long index);

    /**
     * Prepares a snapshot of the committed state. Its files, if any, go into {@code folder}. They have no erased entity,
     * unless the replica calls {@link #purge}: then they may have those after its index.
     */
    CompletionStage<Saved> save(State state, String folder);

    /** Reads a part of the committed state, of bounded size. Equal states and numbers give equal samples: the slice
     * {@code number / 1024}, and a run of slices from {@code number % 1024}. */
    CompletionStage<Sample<State>> sample(State state, int number);

    /** The value of a snapshot whose data is in the files of a store. */
    interface Checkpoint {
        /** Returns the schemas of that data. */
        List<ClassShapes> schemas();

        /** Returns the parts of a shared log whose files may have erased entities, each with the lowest index of those. */
        default Map<String, Long> unpurgedIndexes() {
            return Map.of();
        }
    }
}
