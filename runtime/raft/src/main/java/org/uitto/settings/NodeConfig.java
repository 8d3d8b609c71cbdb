package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.log.Member;
import org.uitto.node.Contact;

/**
 * Derives a node's remoting address and folders from {@code uitto.node}, {@code uitto.members}, {@code uitto.address} and
 * {@code uitto.data-directory}.
 *
 * <p>With {@code uitto.conf}, this happens when the actor system is created. An application that sets
 * {@code pekko.actor.provider} itself, as for Pekko Cluster, passes its configuration through {@link #complete}.
 */
public final class NodeConfig {
    private static final String NODE = "uitto.node";
    private static final String MEMBERS = "uitto.members";
    private static final String CONTACT_POINTS = "uitto.contact-points";
    private static final String ADDRESS = "uitto.address";
    private static final String DATA_DIRECTORY = "uitto.data-directory";
    private static final String HOST = "pekko.remote.artery.canonical.hostname";
    private static final String PORT = "pekko.remote.artery.canonical.port";
    private static final String BIND = "pekko.remote.artery.bind.";
    private static final String PROVIDER_OF_UITTO_CONF = "org.uitto.internal.settings.NodeActorRefProvider";
    static final String DERIVED = "derived from ";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern LOOPBACK_ADDRESS = Pattern.compile("(127(\\.\\d+){3}|localhost|\\[::1]):\\d+");

    /** A source in the description of an origin: a resource with its URL, or a file. */
    private static final Pattern SOURCE = Pattern.compile("(?:^merge of |^|,)(?:[^,]* @ ([^,]+)|([^,]+)): \\d+");

    private static final Map<String, String> DEFAULTS =
            Map.of(HOST, "<getHostAddress>", PORT, "17355", MEMBERS, "{}", CONTACT_POINTS, "[]");

    private Config config;

    private NodeConfig(Config config) {
        this.config = config;
    }

    /**
     * Returns {@code config} with the derived settings. Explicit settings are kept, and invalid ones are left for
     * {@code Raft.get} to report. A second call changes nothing. On a node, the file that the environment variable
     * {@code UITTO_DEPLOYMENT_FILE} names overrides {@code config}.
     *
     * @param config a resolved configuration, such as that of {@code ConfigFactory.load()}
     */
    public static Config complete(Config config) {
        return complete(config, System.getenv().getOrDefault(DeploymentSettings.VARIABLE, ""));
    }

    static Config complete(Config config, String deploymentFile) {
        NodeConfig node = derive(config);
        return deploymentFile.isEmpty() || node.text(NODE).isEmpty()
                ? node.config
                : derive(DeploymentSettings.apply(new File(deploymentFile), node.config)).config;
    }

    private static NodeConfig derive(Config config) {
        NodeConfig node = new NodeConfig(config);
        if (node.text("pekko.actor.provider").equals(PROVIDER_OF_UITTO_CONF) && node.isUnset(HOST)) {
            node.defaultToLoopback();
        }
        node.deriveAddress();
        node.deriveFolder("uitto.journal.directory", "journal");
        node.deriveFolder("uitto.snapshot-store.directory", "snapshots");
        return node;
    }

    /** Makes a system that knows no node a cluster of one, and gives a client of nodes on loopback a free port there. */
    private void defaultToLoopback() {
        List<String> known = knownAddresses();
        if (!text(NODE).isEmpty() || !text(ADDRESS).isEmpty()) {
            return;
        }
        if (known.isEmpty()) {
            if (Stream.of(NODE, MEMBERS, CONTACT_POINTS).allMatch(this::isUnset)
                    && !text(PORT).equals("0")
                    && !awaitsVariables()) {
                set(NODE, "a", NODE);
                set(MEMBERS + ".a", LOOPBACK + ":" + (isUnset(PORT) ? "7351" : text(PORT)), PORT);
            }
        } else if (isUnset(PORT)
                && text(BIND + "hostname").isEmpty()
                && text(BIND + "port").isEmpty()
                && known.stream().allMatch(LOOPBACK_ADDRESS.asMatchPredicate())) {
            set(HOST, LOOPBACK, CONTACT_POINTS);
            set(PORT, 0, CONTACT_POINTS);
        }
    }

    /** Returns whether a file takes this node or its peers from a variable, as in {@code ${?MEMBERS}}. Resolving leaves no trace of one that is not set. */
    private boolean awaitsVariables() {
        ConfigParseOptions options = ConfigParseOptions.defaults().setClassLoader(NodeConfig.class.getClassLoader());
        for (Matcher source = SOURCE.matcher(origin("uitto")); source.find(); ) {
            try {
                Config file = source.group(1) == null
                        ? ConfigFactory.parseFile(new File(source.group(2)), options)
                        : ConfigFactory.parseURL(URI.create(source.group(1)).toURL(), options);
                List.of(NODE, MEMBERS, CONTACT_POINTS, ADDRESS).forEach(file::hasPath);
            } catch (ConfigException.NotResolved _) {
                return true;
            } catch (ConfigException | IllegalArgumentException | MalformedURLException _) {
                // It cannot be read again, so only its values count.
            }
        }
        return false;
    }

    private void deriveAddress() {
        String node = text(NODE);
        boolean isMember = members().containsKey(node);
        String source = isMember ? ConfigUtil.joinPath("uitto", "members", node) : ADDRESS;
        Optional<Contact> own = Contact.parse(text(source));
        if (own.isEmpty()) {
            return;
        }
        if (isUnset(HOST)) {
            set(HOST, own.get().host(), source);
        }
        if (isUnset(PORT)) {
            set(PORT, own.get().port(), source);
        }
        boolean areOthers = members().values().stream()
                .allMatch(address -> Contact.parse(address).isPresent()
                        && !Member.at(address).isAt(text(source)));
        if (!node.isEmpty() && !isMember && !members().isEmpty() && areOthers) {
            // The node joins later: it must not bootstrap groups, and finds the existing ones through the members.
            set(CONTACT_POINTS, knownAddresses(), MEMBERS);
            set(MEMBERS, Map.of(), ADDRESS);
        }
    }

    /** {@code reference.conf} derives the folder too, but misses a data directory that is set in code after loading. */
    private void deriveFolder(String path, String name) {
        String asLoaded = "uitto.as-loaded." + name;
        boolean isAsLoaded = config.hasPath(asLoaded)
                && text(path).equals(text(asLoaded))
                && origin(path).equals(origin(asLoaded));
        String folder = text(DATA_DIRECTORY) + "/" + name;
        if ((isAsLoaded || isUnset(path))
                && !text(DATA_DIRECTORY).isEmpty()
                && !text(path).equals(folder)) {
            set(path, folder, DATA_DIRECTORY);
        }
    }

    private Map<String, String> members() {
        Map<String, String> members = new TreeMap<>();
        if (config.hasPath(MEMBERS) && config.getValue(MEMBERS) instanceof ConfigObject all) {
            all.forEach((id, address) -> members.put(id, String.valueOf(address.unwrapped())));
        }
        return members;
    }

    private List<String> knownAddresses() {
        Object value = config.hasPath(CONTACT_POINTS) ? config.getAnyRef(CONTACT_POINTS) : "";
        Stream<?> points = value instanceof List<?> list
                ? list.stream()
                : value instanceof Map<?, ?> byIndex // As properties write a list.
                        ? new TreeMap<>(byIndex).values().stream()
                        : Stream.of(value.toString().split("[,\\s]+", -1));
        return Stream.concat(members().values().stream(), points.map(String::valueOf))
                .filter(address -> !address.isEmpty())
                .distinct()
                .toList();
    }

    /** The origin alone does not tell, because an application may have a {@code reference.conf} too. */
    private boolean isUnset(String path) {
        return !config.hasPath(path)
                || origin(path).startsWith(DERIVED)
                || (origin(path).startsWith("reference.conf") && text(path).equals(DEFAULTS.getOrDefault(path, "")));
    }

    private String text(String path) {
        return config.hasPath(path) ? String.valueOf(config.getAnyRef(path)) : "";
    }

    private String origin(String path) {
        return config.hasPath(path) ? config.getValue(path).origin().description() : "";
    }

    /** Sets {@code path}, with an origin that leads the reader of an error message to the setting {@code source}. */
    private void set(String path, Object value, String source) {
        String where = isUnset(source) ? "the defaults" : source + " in " + origin(source);
        config = config.withValue(path, ConfigValueFactory.fromAnyRef(value, DERIVED + where));
    }
}
