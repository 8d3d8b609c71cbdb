package org.uitto.access.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.access.Connections;
import org.uitto.settings.Finding;

/** One look over who is let in by an actor system that talks to others. */
public final class SecurityConfigCheck {
    /** The setting that says how systems talk to each other. */
    public static final String TRANSPORT = "pekko.remote.artery.transport";

    /** The setting that says whether whoever connects must show a certificate. */
    public static final String ASKS_FOR_CERTIFICATES =
            "pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication";

    private static final String TLS = "pekko.remote.artery.ssl";
    private static final String ALLOW_LIST = "pekko.remote.deployment.enable-allow-list";

    private SecurityConfigCheck() {}

    /** What there is to say of {@code settings}, the refusals first. */
    public static List<Finding> of(Config settings) {
        Connections connections = Connections.of(settings);
        List<Finding> findings = new ArrayList<>();
        if (!connections.encrypted()) {
            whatIsSetForTls(settings).ifPresent(setting -> findings.add(new Finding(TRANSPORT, undone(setting), true)));
        }
        if (connections.encrypted() && !connections.authenticated()) {
            findings.add(new Finding(
                    ASKS_FOR_CERTIFICATES,
                    "TLS without it keeps nobody out: whoever reaches the port is believed. Set it to on, on every node and"
                            + " client.",
                    false));
        }
        ListeningHost host = ListeningHost.ofRemoting(settings);
        if (!connections.encrypted() && host.isOpenToOthers()) {
            findings.add(new Finding(ListeningHost.pathIn(settings), openTo(host, connections), false));
        }
        if (!settings.getBoolean(ALLOW_LIST)) {
            findings.add(new Finding(
                    ALLOW_LIST,
                    (connections.authenticated() ? "whoever has a certificate" : "whoever reaches the port")
                            + " can have an actor of any class of the class path run in this process. Set it to on, here and"
                            + " on every node and client; classes that are meant to come from others go to"
                            + " pekko.remote.deployment.allowed-actor-classes.",
                    false));
        }
        return findings;
    }

    /** Keys and certificates are set for a reason: whoever did so believes that they are asked for. */
    private static Optional<ConfigValue> whatIsSetForTls(Config settings) {
        return settings.getConfig(TLS).entrySet().stream()
                .filter(setting -> !setting.getKey().equals("ssl-engine-provider")) // An application may have it ready.
                .filter(setting -> !setting.getValue().origin().description().startsWith("reference.conf"))
                .min(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue);
    }

    private static String undone(ConfigValue setting) {
        return "this is not TLS, though there are settings for TLS at "
                + setting.origin().description()
                + ". What stands or is included behind them has undone it. Make include required(\"tls.conf\") the last"
                + " include of this system's file, or set this to tls-tcp behind the others. If no TLS is meant, leave out what"
                + " is set in " + TLS + ".";
    }

    private static String openTo(ListeningHost host, Connections connections) {
        return "remoting is open to the network at " + host + ", " + connections
                + ", can read and change all that the replicated actors have, and can end this process. Add"
                + " include required(\"tls.conf\") as the last include to the file of every node and client, see"
                + " docs/operate/security.md; or have a firewall let in members and clients only.";
    }
}
