package org.uitto.access.internal;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * The host name or address that a port is bound to.
 *
 * @param name the value from the configuration
 */
public record ListeningHost(String name) {
    static final String CANONICAL = "pekko.remote.artery.canonical.hostname";
    static final String BIND = "pekko.remote.artery.bind.hostname";

    /** Returns the host that remoting binds to with {@code settings}. */
    static ListeningHost ofRemoting(Config settings) {
        return new ListeningHost(settings.getString(pathIn(settings)));
    }

    /** Returns the setting that determines the bind host of remoting. */
    static String pathIn(Config settings) {
        return settings.getString(BIND).isEmpty() ? CANONICAL : BIND;
    }

    /** Returns whether other machines may reach the host: true unless it resolves to a loopback address. */
    public boolean isOpenToOthers() {
        try {
            return !address().isLoopbackAddress();
        } catch (UnknownHostException _) {
            return true;
        }
    }

    private InetAddress address() throws UnknownHostException {
        return switch (name) { // Pekko's placeholders for the local host.
            case "<getHostAddress>" ->
                InetAddress.getByName(InetAddress.getLocalHost().getHostAddress());
            case "<getHostName>" ->
                InetAddress.getByName(InetAddress.getLocalHost().getHostName());
            default -> InetAddress.getByName(name);
        };
    }

    /** Returns the name, or a description of the wildcard address. */
    @Override
    public String toString() {
        try {
            return address().isAnyLocalAddress() ? "every address of this machine" : name;
        } catch (UnknownHostException _) {
            return name;
        }
    }
}
