package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.node.Contact;

/**
 * Reads the configuration of any application for a command that runs without that application's classes, and perhaps without its
 * environment variables or on another machine.
 */
final class OperatorSettings {
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String HOST = ARTERY + "canonical.hostname";
    private static final String PORT = ARTERY + "canonical.port";
    private static final String KEY_STORE = ARTERY + "ssl.config-ssl-engine.key-store";

    /** Settings that name the application's classes or dispatchers, or that concern only its own process. */
    private static final Pattern OF_THE_APPLICATION = Pattern.compile(
            "pekko\\.(actor|extensions|library-extensions|loggers|use-slf4j|coordinated-shutdown|persistence\\.dispatchers|remote\\.deployment"
                    + "|remote\\.artery\\.advanced\\.instruments|persistence\\.[a-z-]+\\.auto-start-[a-z-]+)(\\..*)?"
                    + "|uitto\\.(event-loop|callback-dispatcher|watch|kryo\\.(?!limits\\.|describe-messages)).*"
                    + "|.*\\.event-adapter(s|-bindings)\\..*");

    private static final Pattern CLASS_NAME = Pattern.compile("(\\w+\\.)+[A-Z][\\w$]*");

    private static final Pattern ADDRESS = Pattern.compile("(\\[[\\p{XDigit}:.]+]|[\\w.-]+):\\d+");

    private static final Pattern MISSING_VARIABLE = Pattern.compile("substitution to a value: \\$\\{(.+?)}");
    private static final String NOT_SET = "<not set>";

    private static final Pattern NEEDED_BY_CLIENTS = Pattern.compile(
            "(uitto\\.(members|contact-points|system-name|cluster)|pekko\\.remote\\.artery\\.(transport|ssl)).*");

    private final Config defaults = ActorSystems.withDefaults(ConfigFactory.parseMap(Map.of("uitto.node", "")));
    private final String source;

    /** The settings that were left out, each with the variable that it needs and that is not set. */
    private final Map<String, String> unresolved = new TreeMap<>();

    private Config settings;

    private OperatorSettings(String source, Config own) {
        this.source = source;
        Config all = resolved(own, ConfigFactory.empty());
        settings = all;
        for (Map.Entry<String, ConfigValue> setting : all.entrySet()) {
            String path = setting.getKey();
            String[] parts = String.valueOf(setting.getValue().unwrapped()).split(NOT_SET, -1);
            if (isOfTheApplication(path) || namesMissingClass(path)) {
                settings = settings.withoutPath(path);
            } else if (parts.length > 1) {
                unresolved.put(path, parts[1]);
                settings = settings.withoutPath(path);
            }
        }
        settings = settings.withFallback(defaults);
    }

    /** Resolves {@code own}, with a marked text for each missing variable. The library's {@code setAllowUnresolved} fails on merged values. */
    private static Config resolved(Config own, Config missing) {
        try {
            return ActorSystems.withDefaults(own.withFallback(missing));
        } catch (ConfigException.UnresolvedSubstitution e) {
            Matcher variable = MISSING_VARIABLE.matcher(String.valueOf(e.getMessage()));
            if (!variable.find() || missing.hasPath(variable.group(1))) {
                throw e;
            }
            String name = variable.group(1);
            return resolved(own, missing.withValue(name, ConfigValueFactory.fromAnyRef(NOT_SET + name + NOT_SET)));
        }
    }

    /** Returns the settings of the node that {@code source} describes, for a command that writes its data. */
    static Config ofStoppedNode(String source, Config own) {
        OperatorSettings node = new OperatorSettings(source, own);
        String plugins = Stream.of("uitto.log.journal", "uitto.log.snapshot-store")
                .map(path -> "|" + Pattern.quote(node.settings.getString(path)))
                .reduce("", String::concat);
        node.requireResolved(Pattern.compile("(uitto|slick" + plugins + ")(\\..*)?"));
        return node.settings;
    }

    /**
     * Returns the settings of a client of the cluster that {@code source} describes.
     *
     * @param keyStore replaces a node's key store, but not a client's
     */
    static Config ofClient(String source, Config own, Optional<String> keyStore) {
        OperatorSettings client = new OperatorSettings(source, own);
        boolean isNode =
                !client.settings.getString("uitto.node").isEmpty() || client.unresolved.containsKey("uitto.node");
        if (isNode) {
            keyStore.ifPresent(name -> client.set(KEY_STORE, name));
        }
        if (!client.settings.getString(ARTERY + "transport").equals("tls-tcp")) {
            client.unresolved.keySet().removeIf(path -> path.startsWith(ARTERY + "ssl"));
        }
        client.requireResolved(NEEDED_BY_CLIENTS);
        client.chooseAddress(isNode);
        client.set("uitto.node", "");
        client.set("uitto.as-loaded.node", "");
        client.set("uitto.address", "");
        client.set("pekko.actor.provider", "remote");
        client.set("pekko.remote.warn-about-direct-use", false);
        client.set("pekko.remote.deployment.enable-allow-list", true);
        client.set("pekko.java-flight-recorder.enabled", false);
        return client.settings;
    }

    private void requireResolved(Pattern needed) {
        unresolved.forEach((path, variable) -> {
            if (needed.matcher(path).matches() && !path.startsWith("uitto.as-loaded") && !path.endsWith("owner")) {
                throw new SettingsRefused(source + ": this command needs " + path + ", which uses the variable "
                        + variable + ". Set it as you do for the application.");
            }
        });
    }

    private boolean isOfTheApplication(String path) {
        return OF_THE_APPLICATION.matcher(path).matches() || (path.endsWith("dispatcher") && defaults.hasPath(path));
    }

    /** Returns whether {@code path} replaces one of Pekko's classes with one that this process does not have. */
    private boolean namesMissingClass(String path) {
        if (!path.startsWith("pekko.")
                || !defaults.hasPath(path)
                || !CLASS_NAME.matcher(String.valueOf(defaults.getAnyRef(path))).matches()) {
            return false;
        }
        String name = String.valueOf(settings.getAnyRef(path));
        return getClass().getClassLoader().getResource(name.replace('.', '/') + ".class") == null;
    }

    /** Keeps a client's address if it can be used here. Otherwise takes a free port, on the configured host if that is this machine. */
    private void chooseAddress(boolean isNode) {
        String host = settings.getString(HOST);
        boolean hasBindAddress = !settings.getString(ARTERY + "bind.hostname").isEmpty()
                || !settings.getString(ARTERY + "bind.port").isEmpty();
        String port = settings.getString(PORT);
        if (!isNode && (hasBindAddress || !port.matches("\\d{1,5}") || canListen(host, Integer.parseInt(port)))) {
            return;
        }
        if (host.startsWith("<") || !canListen(host, 0)) {
            set(HOST, hostTowardsTheNodes());
        }
        set(PORT, 0);
        set(ARTERY + "bind.hostname", "");
        set(ARTERY + "bind.port", "");
    }

    private static boolean canListen(String host, int port) {
        try (ServerSocket socket = new ServerSocket(
                port, 1, host.startsWith("<") ? InetAddress.getLocalHost() : InetAddress.getByName(host))) {
            return socket.isBound();
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns the address of the interface that leads to a node. Connecting a datagram socket sends nothing. */
    private String hostTowardsTheNodes() {
        String all = settings.getAnyRef("uitto.members") + " " + settings.getAnyRef("uitto.contact-points");
        List<Contact> nodes = ADDRESS.matcher(all)
                .results()
                .flatMap(address -> Contact.parse(address.group()).stream())
                .toList();
        for (Contact node : nodes) {
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(new InetSocketAddress(InetAddress.getByName(node.host()), node.port()));
                InetAddress local = socket.getLocalAddress();
                return local instanceof Inet6Address
                        ? "[" + InetAddress.getByAddress(local.getAddress()).getHostAddress() + "]"
                        : local.getHostAddress();
            } catch (IOException _) {
                // Try the next one. The command reports the nodes that it cannot reach.
            }
        }
        return "127.0.0.1";
    }

    private void set(String path, Object value) {
        unresolved.remove(path);
        settings = settings.withValue(path, ConfigValueFactory.fromAnyRef(value, "set by this command"));
    }
}
