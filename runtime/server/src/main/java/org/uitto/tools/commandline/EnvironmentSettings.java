package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.node.Contact;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Builds the settings of a node or a client from environment variables, for commands that are given no {@code --config}. */
public final class EnvironmentSettings {
    /** The suffix for the description of a {@code --config} option. */
    public static final String DEFAULT =
            " Default: environment variables such as UITTO_MEMBERS, see docs/reference/deployment.md.";

    private static final String NODE = "UITTO_NODE";
    private static final String MEMBERS = "UITTO_MEMBERS";
    private static final String CONTACT_POINTS = "UITTO_CONTACT_POINTS";
    private static final String ADDRESS = "UITTO_ADDRESS";
    private static final String BIND_HOST = "UITTO_BIND_HOST";
    private static final String KEY_STORE = "UITTO_TLS_KEY_STORE";
    private static final String TRUST_STORE = "UITTO_TLS_TRUST_STORE";
    private static final String SETTINGS = "UITTO_SETTINGS";
    private static final String ARTERY = "pekko.remote.artery.";

    private final Map<String, String> environment;
    private Config settings = ConfigFactory.empty();

    EnvironmentSettings(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns a node's settings from {@code file}, or from the environment if that is null. */
    public static Config ofNode(CommandSpec command, @Nullable Path file) {
        return file != null ? ActorSystems.load(file) : required(command).node();
    }

    /** Like {@link #ofNode}, for a command that writes the data of any application's node without having its classes. */
    public static Config ofStoppedNode(CommandSpec command, @Nullable Path file) {
        return ofApplication(command, file, OperatorSettings::ofStoppedNode)
                .orElseGet(() -> required(command).node());
    }

    /** Returns a client's settings from {@code file}, which may be that of any node or client, or from the environment if it is null. */
    public static Config ofClient(CommandSpec command, @Nullable Path file) {
        Optional<String> keyStore = new EnvironmentSettings(System.getenv()).value(KEY_STORE);
        return ofApplication(command, file, (source, own) -> OperatorSettings.ofClient(source, own, keyStore))
                .orElseGet(() -> required(command).client());
    }

    /** Applies {@code resolver} to {@code file}, or else to the settings of the application in which {@code command} runs. */
    private static Optional<Config> ofApplication(
            CommandSpec command, @Nullable Path file, BiFunction<String, Config, Config> resolver) {
        return file != null
                ? Optional.of(ActorSystems.load(file, own -> resolver.apply(file.toString(), own)))
                : ofEnclosingApplication(command).map(own -> resolver.apply("The application's settings", own));
    }

    private static Optional<Config> ofEnclosingApplication(CommandSpec command) {
        return command.root().userObject() instanceof ApplicationSettings root
                ? root.applicationSettings()
                : Optional.empty();
    }

    /** Returns whether {@code command} has settings without a file. */
    public static boolean areGiven(CommandSpec command) {
        return areGiven() || ofEnclosingApplication(command).isPresent();
    }

    /** Returns whether the environment of this process names a cluster. */
    public static boolean areGiven() {
        EnvironmentSettings given = new EnvironmentSettings(System.getenv());
        return given.value(MEMBERS).isPresent() || given.value(CONTACT_POINTS).isPresent();
    }

    private static EnvironmentSettings required(CommandSpec command) {
        if (!areGiven()) {
            throw new ParameterException(
                    command.commandLine(),
                    "Missing required option: '--config=FILE', or " + MEMBERS + " or " + CONTACT_POINTS
                            + " in the environment");
        }
        return new EnvironmentSettings(System.getenv());
    }

    Config node() {
        String node =
                value(NODE).orElseThrow(() -> refused(NODE, "it is not set. Set it to this node's id, such as a."));
        Contact own = ownAddress()
                .orElseThrow(() -> refused(
                        ADDRESS,
                        "it is not set, and " + MEMBERS + " has no node " + node
                                + ". Set it to this node's host:port."));
        set("uitto.node", node, NODE);
        set("uitto.members", addresses(MEMBERS), MEMBERS);
        set(ARTERY + "canonical.port", own.port(), value(ADDRESS).isPresent() ? ADDRESS : MEMBERS);
        copy(ADDRESS, "uitto.address");
        set("uitto.data-directory", value("UITTO_DATA").orElse("data/" + node), "UITTO_DATA");
        Map.of("web", "UITTO_WEB_ADDRESSES", "etcd", "UITTO_ETCD_ADDRESSES", "redis", "UITTO_REDIS_ADDRESSES")
                .forEach((service, name) -> set("uitto-" + service + ".addresses", addresses(name), name));
        copy(BIND_HOST, "uitto-web.bind-hostname");
        return withSharedSettings();
    }

    /** A client in a node's container has that node's variables: it uses the node's host with a free port, and asks the members. */
    Config client() {
        set("uitto.contact-points", List.copyOf(addresses(MEMBERS).values()), MEMBERS);
        return withSharedSettings();
    }

    private Config withSharedSettings() {
        copy("UITTO_CLUSTER", "uitto.cluster");
        copy(CONTACT_POINTS, "uitto.contact-points");
        copy(BIND_HOST, ARTERY + "bind.hostname");
        ownAddress()
                .ifPresent(own -> set(
                        ARTERY + "canonical.hostname",
                        own.host(),
                        value(ADDRESS).isPresent() ? ADDRESS : MEMBERS));
        Config base = ConfigFactory.parseResources("environment.conf");
        if (value(KEY_STORE).isPresent() || value(TRUST_STORE).isPresent()) {
            copy(KEY_STORE, ARTERY + "ssl.config-ssl-engine.key-store");
            copy(TRUST_STORE, ARTERY + "ssl.config-ssl-engine.trust-store");
            base = ConfigFactory.parseResources("environment-tls.conf").withFallback(base);
        }
        try {
            Config further = ConfigFactory.parseString(
                    value(SETTINGS).orElse(""), ConfigParseOptions.defaults().setOriginDescription(SETTINGS));
            return ActorSystems.withDefaults(further.withFallback(settings).withFallback(base));
        } catch (ConfigException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        }
    }

    private Optional<Contact> ownAddress() {
        return value(ADDRESS).or(() -> value(NODE).map(addresses(MEMBERS)::get)).map(text -> contact(ADDRESS, text));
    }

    /** Parses {@code id=host:port,id=host:port}. */
    private Map<String, String> addresses(String name) {
        Map<String, String> addresses = new TreeMap<>();
        for (String entry :
                value(name).stream().flatMap(text -> Stream.of(text.split(","))).toList()) {
            String[] parts = entry.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank()) {
                throw refused(name, "\"" + entry + "\" is not id=host:port. Write a=10.0.0.1:7351,b=10.0.0.2:7351.");
            } else if (addresses.put(
                            parts[0].strip(), contact(name, parts[1].strip()).toString())
                    != null) {
                throw refused(name, "node " + parts[0].strip() + " is named twice.");
            }
        }
        return addresses;
    }

    private static Contact contact(String name, String text) {
        return Contact.parse(text)
                .orElseThrow(() -> refused(name, "\"" + text + "\" is not host:port, such as 10.0.0.1:7351."));
    }

    /** An empty variable counts as not set. */
    private Optional<String> value(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(text -> !text.isEmpty());
    }

    private void copy(String name, String path) {
        value(name).ifPresent(text -> set(path, text, name));
    }

    /** Later errors about {@code path} cite {@code name} as its origin. */
    private void set(String path, Object value, String name) {
        settings = settings.withValue(path, ConfigValueFactory.fromAnyRef(value, name));
    }

    private static SettingsRefused refused(String name, String reason) {
        return new SettingsRefused(name + ": " + reason);
    }
}
