package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Code for release 0.2, whose behaviors did not inherit Pekko's {@code apply}, still compiles. */
class HandlersNamedApplyTest {
    static final class Sum extends ReplicatedBehavior<Number, Number, Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Number, Number, Long> commandHandler() {
            return (_, command) -> Effect().persist(command);
        }

        @Override
        protected EventHandler<Long, Number> eventHandler() {
            return newEventHandlerBuilder()
                    .forAnyState()
                    .onEvent(Integer.class, this::apply)
                    .onAnyEvent(this::apply)
                    .build();
        }

        private Long apply(Long state, Number event) {
            return state + event.longValue();
        }
    }

    static final class Latest extends ReplicatedBehavior<Number, Number, Long> {
        private final Effect<Number, Long> effect = Effect().none();

        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Number, Number, Long> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(Integer.class, this::apply)
                    .onCommand(command -> command instanceof Long, this::apply)
                    .onAnyCommand(this::apply)
                    .build();
        }

        @Override
        protected EventHandler<Long, Number> eventHandler() {
            return (_, event) -> event.longValue();
        }

        private Effect<Number, Long> apply(Long state, Number command) {
            return command.longValue() == state ? effect : Effect().persist(command);
        }
    }

    @Test
    void eventHandlers() {
        EventHandler<Long, Number> handler = new Sum().eventHandler();

        assertEquals(List.of(3L, 4L), List.of(handler.apply(1L, 2), handler.apply(1L, 3L)));
    }

    @Test
    void commandHandlers() {
        Latest latest = new Latest();

        for (Number command : List.<Number>of(1, 1L, 1.0)) {
            assertEquals(latest.effect, latest.commandHandler().apply(1L, command));
        }
    }
}
