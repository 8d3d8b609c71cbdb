package org.uitto.tools.terminal;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code %failure} in the pattern of a log: what Logback's {@code %ex} is, but the message of each exception stays on its line. */
public final class LogFailure extends ThrowableProxyConverter {
    /** Called by Logback. */
    public LogFailure() {}

    @Override
    protected String throwableProxyToString(IThrowableProxy failure) {
        return super.throwableProxyToString(new OnOneLine(failure));
    }

    private record OnOneLine(IThrowableProxy failure) implements IThrowableProxy {
        private static @Nullable String line(@Nullable String message) {
            return message == null ? null : OneLine.of(message);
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
            return failure.getCause() == null ? null : new OnOneLine(failure.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Stream.of(failure.getSuppressed()).map(OnOneLine::new).toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return failure.isCyclic();
        }
    }
}
