package org.uitto.replicated.internal.idempotency;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.behavior.HeldReplies;
import org.uitto.replicated.internal.copy.TypeLayout;
import org.uitto.replicated.internal.effect.Step;

/** Replaces a reply-to reference, to observe a reply that a side effect or a later command sends. Equal to the original, and serialized like it. */
@SuppressWarnings("ReferenceEquality") // Comparing references would register the path of an ask.
final class RecordingRef extends ActorRefAdapter<Object> {
    private static final long serialVersionUID = 1;

    final ActorRef<Object> original;
    final transient CompletableFuture<Object> firstMessage = new CompletableFuture<>();

    RecordingRef(ActorRef<Object> original) {
        super(((ActorRefAdapter<Object>) original).classicRef());
        this.original = original;
    }

    @Override
    public void tell(Object message) {
        firstMessage.complete(Objects.requireNonNull(message, "A reply must not be null"));
        HeldReplies.send(original, message);
    }

    /** Returns a copy of {@code command} that has this reference instead of the original. */
    Object insertInto(Object command) {
        TypeLayout layout = TypeLayout.of(command);
        if (!layout.isObject()) {
            return command;
        }
        @Nullable Object[] parts = layout.partsOf(command);
        for (int i = 0; i < parts.length; i++) {
            parts[i] = parts[i] == original ? this : parts[i];
        }
        return layout.withParts(command, parts);
    }

    boolean isTargetOf(Step.Reply reply) {
        return reply.replyTo() == this || original.equals(reply.replyTo());
    }
}
