package org.uitto.access;

import com.typesafe.config.Config;
import java.util.Locale;
import org.uitto.access.internal.SecurityConfigCheck;

/**
 * How an actor system talks to others, and whom it believes.
 *
 * @param encrypted whether it speaks TLS
 * @param authenticated whether whoever connects must show a certificate
 * @param text for people
 */
public record Connections(boolean encrypted, boolean authenticated, String text) {
    private static final String EVERYBODY = ": whoever reaches the port is believed";

    /** The connections of an actor system with {@code settings}. */
    public static Connections of(Config settings) {
        String transport = settings.getString(SecurityConfigCheck.TRANSPORT).toLowerCase(Locale.ROOT);
        if (!transport.equals("tls-tcp")) {
            return new Connections(false, false, "plain " + (transport.equals("tcp") ? "TCP" : "UDP") + EVERYBODY);
        }
        boolean authenticated = settings.getBoolean(SecurityConfigCheck.ASKS_FOR_CERTIFICATES);
        return new Connections(
                true, authenticated, authenticated ? "TLS" : "TLS without certificates of clients" + EVERYBODY);
    }

    @Override
    public String toString() {
        return text;
    }
}
