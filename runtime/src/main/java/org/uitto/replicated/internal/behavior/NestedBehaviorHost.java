package org.uitto.replicated.internal.behavior;

import com.esotericsoftware.kryo.io.Input;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ProtocolVersionAware;
import org.uitto.role.internal.AgreedProtocolVersion;

/** A replicated behavior that hosts other behaviors, such as entities. Their code also determines its state. */
public interface NestedBehaviorHost {
    /** Returns the classes of the hosted behaviors and of their states. */
    List<Class<?>> hostedClasses();

    /** Returns the id of the only hosted behavior whose state {@code command} reads or changes; null if there is no such single one. */
    default @Nullable String addresseeOf(Object command) {
        return null;
    }

    /** Returns the hosted behavior's event that {@code event} wraps, or else {@code event}. */
    default Object unwrapEvent(Object event) {
        return event;
    }

    /** Returns the guard of the behaviors that it runs; empty if it leaves them unguarded. */
    default Optional<MutableStateCopier> guard() {
        return Optional.empty();
    }

    /** Passes the replica's clock, in milliseconds since the epoch. */
    default void useClock(LongSupplier clock) {}

    /** Returns the commands that correct the stored times of timers in {@code state}, after the clock was found to have been ahead. */
    default Iterator<?> timerCorrections(Object state) {
        return Collections.emptyIterator();
    }

    /** Returns whether the group starts with a state from another group, instead of its empty state. */
    default boolean inheritsState() {
        return false;
    }

    /** Returns the state at index 0 of a group that {@linkplain #inheritsState inherits} it. It may never complete on this node. */
    default CompletionStage<?> inheritedState() {
        return new CompletableFuture<>();
    }

    /** Passes a committed state that is complete and not known to have diverged, so that another group may inherit from it. */
    default void passOn(Object state) {}

    /**
     * Returns the sign of the change in size that the {@code events} of one command cause from {@code before} to {@code after}; -1 if
     * the memory limit must not reject them. Called only while the limit is reached.
     */
    default int growth(Object before, List<?> events, Object after) {
        return -1;
    }

    /** Returns the failure handling of its parts; empty if no part can fail alone. */
    default Optional<Failures> failures() {
        return Optional.empty();
    }

    /** Confines a failure to the hosted part whose committed event cannot be applied or whose stored data cannot be read. */
    interface Failures {
        /** Enables isolation. Until then such a failure is thrown, as a test needs it to be. */
        void isolate();

        /** Returns {@code state}, which was read from a snapshot, after an attempt to recover its failed parts. */
        Object restored(Object state);

        /**
         * Returns an event to apply in place of one that Kryo cannot deserialize; empty if it belongs to no single part.
         *
         * @param event the serialized event and nothing else
         */
        Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs);

        /** Returns whether {@code state} holds unapplied events or unread states. A snapshot of it needs protocol version 3. */
        boolean retainsEvents(Object state);

        /** Returns the parts that have failed in {@code state}. */
        FailedEntities in(Object state);
    }

    /** Returns whether the hosted behaviors can persist events only with protocol version 3. Release 0.2 could run no such behavior. */
    default boolean needsThirdVersion() {
        return false;
    }

    /** Returns the version tracker for a group of {@code behavior}. A new group starts with the lowest version that the behavior can use. */
    static AgreedProtocolVersion versionFor(Object behavior) {
        if (behavior instanceof ProtocolVersionAware aware) {
            return new AgreedProtocolVersion(aware.initialProtocolVersion());
        }
        boolean needsThird = behavior instanceof NestedBehaviorHost host && host.needsThirdVersion();
        return new AgreedProtocolVersion(needsThird ? ProtocolVersion.THIRD : ProtocolVersion.FIRST);
    }

    /** Passes the protocol version that the group has agreed on, before the first command or event. */
    default void useVersion(AgreedProtocolVersion version) {
        useThirdVersion(() -> version.isAtLeast(ProtocolVersion.THIRD));
    }

    /** Passes whether the group has agreed on version 3, to a behavior that may not depend on the Raft packages. */
    default void useThirdVersion(BooleanSupplier isAgreed) {}
}
