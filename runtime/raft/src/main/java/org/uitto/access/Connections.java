package org.uitto.access;

import com.typesafe.config.Config;
import java.util.Locale;
import org.apache.pekko.annotation.InternalApi;

/**
 * The transport security of an actor system's remoting.
 *
 * @param encrypted whether it uses TLS
 * @param authenticated whether peers must present a certificate
 * @param text a human-readable description
 */
public record Connections(boolean encrypted, boolean authenticated, String text) {
    /**
     * The setting that requires peers to present a certificate.
     *
     * @hidden
     */
    @InternalApi
    public static final String MUTUAL_AUTHENTICATION =
            "pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication";

    /**
     * The setting that selects the remoting transport.
     *
     * @hidden
     */
    @InternalApi
    public static final String TRANSPORT = "pekko.remote.artery.transport";

    private static final String UNAUTHENTICATED = ": connections are unauthenticated";

    /** Returns the transport security of an actor system with {@code settings}. */
    public static Connections of(Config settings) {
        String transport = settings.getString(TRANSPORT).toLowerCase(Locale.ROOT);
        if (!transport.equals("tls-tcp")) {
            return new Connections(
                    false, false, "plain " + (transport.equals("tcp") ? "TCP" : "UDP") + UNAUTHENTICATED);
        }
        boolean authenticated = settings.getBoolean(MUTUAL_AUTHENTICATION);
        return new Connections(
                true, authenticated, authenticated ? "TLS" : "TLS without client certificates" + UNAUTHENTICATED);
    }

    @Override
    public String toString() {
        return text;
    }
}
