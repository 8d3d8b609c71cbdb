package org.uitto.testkit;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.internal.history.LinearizabilityVerdict;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.support.SentCommand;
import org.uitto.testkit.internal.support.ValueComparator;
import org.uitto.testkit.internal.support.ValueFormatter;

/**
 * The behavior of a replicated actor when its commands run one at a time. A group of its replicas must be
 * indistinguishable from that, whatever faults occur. Created by {@link Models}.
 *
 * @param <Command> the actor's command type
 */
public abstract class SequentialSemantics<Command> {
    SequentialSemantics() {}

    /**
     * Checks a history of commands to a group of {@code behavior}, comparing replies with {@code values}.
     *
     * @hidden
     */
    @InternalApi
    public abstract LinearizabilityVerdict check(
            ReplicatedBehavior<? super Command, ?, ?> behavior,
            ValueComparator values,
            List<Operation<SentCommand<Command>, Reply>> history,
            long stepLimit);

    /**
     * A reply, with equality defined by {@link ValueComparator}.
     *
     * @hidden
     */
    @InternalApi
    public static final class Reply {
        /** The placeholder for a command that gets no reply. */
        private static final Object NO_REPLY = "no reply";

        private final Object message;
        private final ValueComparator values;

        public Reply(Object message, ValueComparator values) {
            this.message = message;
            this.values = values;
        }

        @SuppressWarnings("ReferenceEquality") // A reply may have the same text.
        boolean isNone() {
            return message == NO_REPLY;
        }

        /** Returns the result of a command that was handled without a reply. */
        public static Reply none(ValueComparator values) {
            return new Reply(NO_REPLY, values);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Reply reply && values.same(message, reply.message);
        }

        @Override
        public int hashCode() {
            return 0; // Replies are compared, never looked up, and values without equals have no usable hash code.
        }

        @Override
        public String toString() {
            return ValueFormatter.text(message);
        }
    }
}
