package org.uitto.replicated.internal.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.internal.copy.ChangeDetector;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.PostCommitSideEffect.Send;
import org.uitto.replicated.internal.effect.Step;

/** Copies what leaves one call of a command handler, so that no later change of the handler's objects reaches it. Not thread-safe. */
@SuppressWarnings("ReferenceEquality") // A part that needs no copy is the identical object.
final class EffectFreezer<Event, State> {
    /** Watches the events and messages that could not be copied completely. */
    final List<ChangeDetector> uncopied = new ArrayList<>();

    private final StateIsolation<Event, State> isolation;
    private final boolean isMutable;
    private final Predicate<Object> mayChange;

    /** @param isMutable whether the effect may refer to parts of the state {@code given} that change later */
    EffectFreezer(StateIsolation<Event, State> isolation, State given, boolean isMutable) {
        this.isolation = isolation;
        this.isMutable = isMutable;
        this.mayChange = isolation.copier.changeableParts(isMutable ? given : null, isolation.declared.state());
    }

    List<Event> events(List<Event> events) {
        DeclaredType type = isolation.declared.event();
        if (events.isEmpty() || type.isImmutable()) {
            return events;
        }
        // Without a mutable state, the event handler cannot reach the primitive arrays of an event.
        Predicate<Object> selected = isMutable ? mayChange : mayChange.and(part -> !isPrimitiveArray(part));
        List<Event> frozen = new ArrayList<>(events);
        frozen.replaceAll(event -> isolation.copier.freeze(event, type, selected, uncopied));
        return frozen;
    }

    private static boolean isPrimitiveArray(Object part) {
        return part.getClass().isArray() && part.getClass().getComponentType().isPrimitive();
    }

    /** Copies the durable messages, and those that the handler has sent with {@code tell} if they may refer to its state. */
    List<PostCommitSideEffect<State>> parts(List<PostCommitSideEffect<State>> parts) {
        List<PostCommitSideEffect<State>> frozen = parts;
        for (int i = 0; i < parts.size(); i++) {
            PostCommitSideEffect<State> part = parts.get(i);
            if (part instanceof Send<State> send) {
                part = new Send<>(send.group(), send.entityId(), send.slice(), message(send.message()));
            } else if (isMutable && part instanceof PostCommitSideEffect.Constant<State> held) {
                part = new PostCommitSideEffect.Constant<>(step(held.step()));
            }
            if (part != parts.get(i)) {
                frozen = frozen == parts ? new ArrayList<>(parts) : frozen;
                frozen.set(i, part);
            }
        }
        return frozen;
    }

    private Step step(Step step) {
        if (step instanceof Step.Reply reply) {
            return new Step.Reply(reply.replyTo(), message(reply.message()));
        }
        return step instanceof Step.Tell tell ? new Step.Tell(tell.target(), message(tell.message())) : step;
    }

    private Object message(Object message) {
        return isolation.copier.freeze(message, DeclaredType.UNKNOWN, mayChange, uncopied);
    }

    /** Copies a reply that was computed after the events. */
    Object reply(Object reply) {
        return isMutable ? isolation.copier.freeze(reply, DeclaredType.UNKNOWN, mayChange, null) : reply;
    }
}
