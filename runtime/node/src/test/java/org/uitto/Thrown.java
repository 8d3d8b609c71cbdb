package org.uitto;

import java.io.IOException;
import java.util.function.Supplier;
import scala.NotImplementedError;
import scala.util.control.ControlThrowable;

/** Kinds of throwables that application code raises, checked or not. */
public enum Thrown {
    RUNTIME(IllegalStateException::new),
    ASSERTION(AssertionError::new),
    CHECKED(IOException::new),
    INTERRUPTED(InterruptedException::new),
    CONTROL(() -> new ControlThrowable() {}),
    NOT_IMPLEMENTED(NotImplementedError::new),
    LINKAGE(ExceptionInInitializerError::new),
    STACK_OVERFLOW(StackOverflowError::new),
    BARE(Throwable::new),
    UNPRINTABLE(Unprintable::new),
    UNPRINTABLE_CAUSE(() -> new IllegalStateException("outer", new Unprintable())),
    CYCLIC(() -> {
        Exception inner = new Exception();
        Exception outer = new Exception(inner);
        inner.initCause(outer);
        return outer;
    }),
    LONG_MESSAGE(() -> new IllegalStateException("x".repeat(3_000)));

    @SuppressWarnings("ImmutableEnumChecker") // The suppliers have no state.
    private final Supplier<Throwable> factory;

    Thrown(Supplier<Throwable> factory) {
        this.factory = factory;
    }

    /** Throws a new throwable of this kind, as Scala or Kotlin code can without declaring it. */
    @SuppressWarnings({"unchecked", "DoNotCallSuggester"})
    public <T extends Throwable> void raise() throws T {
        throw (T) factory.get();
    }

    private static final class Unprintable extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new AssertionError("no message");
        }
    }
}
