package org.uitto.replicated.internal.replica;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;

/** A condition that a node must meet before its leaders add members. There is none by default. Thread-safe. */
public final class JoinGuard implements Extension {
    private static final Id ID = new Id();

    private volatile Supplier<Optional<MembershipOutcome>> condition = Optional::empty;

    private JoinGuard() {}

    public static JoinGuard get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Sets the condition. {@code refusal} returns the reply to a request while it is not met, and must not block. */
    public void set(Supplier<Optional<MembershipOutcome>> refusal) {
        condition = refusal;
    }

    Optional<MembershipOutcome> refusalOf(MembershipChange change) {
        return change.voters().isEmpty() && change.learners().isEmpty() ? Optional.empty() : condition.get();
    }

    private static final class Id extends ExtensionId<JoinGuard> {
        @Override
        public JoinGuard createExtension(ActorSystem<?> system) {
            return new JoinGuard();
        }
    }
}
