package org.uitto.tools.terminal;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Logback converter {@code %failure}: like {@code %ex}, but escapes each exception's message to one line. */
public final class LogFailure extends ThrowableProxyConverter {
    /** Called by Logback. */
    public LogFailure() {}

    @Override
    protected String throwableProxyToString(IThrowableProxy failure) {
        return super.throwableProxyToString(new EscapedThrowable(failure));
    }

    private record EscapedThrowable(IThrowableProxy failure) implements IThrowableProxy {
        private static @Nullable String line(@Nullable String message) {
            return message == null ? null : LineEscaper.of(message);
        }

        @Override
        public @Nullable String getMessage() {
            return line(failure.getMessage());
        }

        @Override
        public @Nullable String getOverridingMessage() {
            return line(failure.getOverridingMessage());
        }

        @Override
        public String getClassName() {
            return failure.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return failure.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return failure.getCommonFrames();
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            return failure.getCause() == null ? null : new EscapedThrowable(failure.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Stream.of(failure.getSuppressed()).map(EscapedThrowable::new).toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return failure.isCyclic();
        }
    }
}
