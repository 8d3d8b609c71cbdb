package org.uitto.testkit.internal.cluster;

import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;

/** Replaces the actor references among the components of a record, as deserialization in another actor system does. */
final class ActorRefRewriter {
    private ActorRefRewriter() {}

    /** Returns a copy of {@code message} with replaced references; the message itself if it has none. */
    static Object rewrite(Object message, UnaryOperator<ActorRef<?>> replacement) {
        ClassModel model = ClassModel.of(message.getClass());
        if (!(message instanceof Record)
                || model.fields().stream().noneMatch(field -> field.type() == ActorRef.class)) {
            return message;
        }
        @Nullable Object[] parts = model.partsOf(message);
        for (int i = 0; i < parts.length; i++) {
            parts[i] = parts[i] instanceof ActorRef<?> ref ? replacement.apply(ref) : parts[i];
        }
        return model.builder().withParts(message, parts);
    }
}
