package org.uitto.tools.terminal;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** The Logback converter {@code %text}: the message, escaped to one line. */
public final class LogMessage extends ClassicConverter {
    /** Called by Logback. */
    public LogMessage() {}

    @Override
    public String convert(ILoggingEvent event) {
        return LineEscaper.of(String.valueOf(event.getFormattedMessage()));
    }
}
