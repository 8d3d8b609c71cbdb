package org.uitto.access.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.access.Connections;
import org.uitto.settings.Finding;

/** Checks the remoting configuration of an actor system for insecure settings. */
public final class SecurityConfigCheck {

    private static final String TLS = "pekko.remote.artery.ssl";
    private static final String TRUSTED_NETWORK = "uitto.remoting.trusted-network";
    private static final String ALLOW_LIST = "pekko.remote.deployment.enable-allow-list";

    private SecurityConfigCheck() {}

    /** Returns the findings about {@code settings}, errors first. */
    public static List<Finding> of(Config settings) {
        Connections connections = Connections.of(settings);
        List<Finding> findings = new ArrayList<>();
        if (!connections.encrypted()) {
            explicitTlsSetting(settings)
                    .ifPresent(setting ->
                            findings.add(new Finding(Connections.TRANSPORT, tlsOverriddenMessage(setting), true)));
        }
        Optional<Finding> openPort = openPort(settings);
        openPort.ifPresent(findings::add);
        if (openPort.isEmpty() && connections.encrypted() && !connections.authenticated()) {
            findings.add(new Finding(
                    Connections.MUTUAL_AUTHENTICATION,
                    "without mutual authentication, TLS accepts unauthenticated connections from anyone who can reach the port. Set it to on, on every node and client.",
                    false));
        }
        if (!settings.getBoolean(ALLOW_LIST)) {
            findings.add(new Finding(
                    ALLOW_LIST,
                    (connections.authenticated() ? "anyone with a certificate" : "anyone who can reach the port")
                            + " can deploy an actor of any class on the class path in this process. Set it to on, here and on every node and client, and list the classes that may be deployed remotely in pekko.remote.deployment.allowed-actor-classes.",
                    false));
        }
        return findings;
    }

    /** Returns the error for remoting that listens beyond loopback without authentication, on a network that is not declared trusted. */
    public static Optional<Finding> openPort(Config settings) {
        Connections connections = Connections.of(settings);
        ListeningHost host = ListeningHost.ofRemoting(settings);
        return connections.authenticated() || settings.getBoolean(TRUSTED_NETWORK) || !host.isOpenToOthers()
                ? Optional.empty()
                : Optional.of(new Finding(ListeningHost.pathIn(settings), openPortMessage(host, connections), true));
    }

    /** Returns a TLS setting that the user has made, which shows that the user expects TLS to be on. */
    private static Optional<ConfigValue> explicitTlsSetting(Config settings) {
        return settings.getConfig(TLS).entrySet().stream()
                .filter(setting -> !setting.getKey()
                        .equals("ssl-engine-provider")) // An application may set this regardless of the transport.
                .filter(setting -> !setting.getValue().origin().description().startsWith("reference.conf"))
                .min(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue);
    }

    private static String tlsOverriddenMessage(ConfigValue setting) {
        return "the transport is not TLS, although TLS is configured at "
                + setting.origin().description()
                + ". A later setting or include has overridden it. Make include required(\"tls.conf\") the last include of this system's file, or set this to tls-tcp after the others. If TLS is not intended, remove the settings under "
                + TLS + ".";
    }

    private static String openPortMessage(ListeningHost host, Connections connections) {
        String authenticate = connections.encrypted()
                ? "Set " + Connections.MUTUAL_AUTHENTICATION + " = on"
                : "Enable TLS on every node and client, which needs a full stop of a running cluster";
        return "remoting would be open to the network at " + host + ", " + connections
                + ". Anyone who can reach the port could read and change all data, and stop this process. "
                + authenticate
                + "; see docs/operate/security.md. Or, if only this cluster's nodes and clients can reach the port, set "
                + TRUSTED_NETWORK + " = on.";
    }
}
