package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

/** The class path of this module has no test kit, like that of a production build that leaves it out. */
class WithoutTestKitTest {
    private static final class Echo extends ReplicatedBehavior<String, String, String> {
        @Override
        protected String emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<String, String, String> commandHandler() {
            return (_, command) -> Effect().persist(command);
        }

        @Override
        protected EventHandler<String, String> eventHandler() {
            return (_, event) -> event;
        }
    }

    /** A {@link LinkageError} would end the JVM. */
    @Test
    void spawningABehaviorIsRefusedWithTheRemedy() {
        IllegalStateException refusal =
                assertThrows(IllegalStateException.class, () -> BehaviorTestKit.create(new Echo()));

        assertTrue(String.valueOf(refusal.getMessage()).contains("Start it with ClusterSharding.init or Raft.start"));
    }
}
