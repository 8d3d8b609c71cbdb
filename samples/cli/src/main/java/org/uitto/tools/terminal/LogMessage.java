package org.uitto.tools.terminal;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** {@code %text} in the pattern of a log: the message, on one line. */
public final class LogMessage extends ClassicConverter {
    /** Called by Logback. */
    public LogMessage() {}

    @Override
    public String convert(ILoggingEvent event) {
        return OneLine.of(String.valueOf(event.getFormattedMessage()));
    }
}
