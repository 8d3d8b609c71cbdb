package org.uitto.tools.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.uitto.access.internal.ListeningHost;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.tls.ServerTls;

/**
 * The settings common to all services that a node offers to clients, such as etcd.
 *
 * @param root the name of the service's block
 */
public record ServiceSettings(Config settings, String root) {
    static final String TRUSTED_NETWORK = "trusted-network";

    /**
     * Runs {@code reader}, and translates its exceptions.
     *
     * @throws SettingsRefused if a setting is out of range or malformed
     */
    public <T> T read(Callable<T> reader) {
        try {
            return reader.call();
        } catch (SettingsRefused e) {
            throw e;
        } catch (ConfigException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the full path of {@code name}. */
    public String path(String name) {
        return root + "." + name;
    }

    /** Returns a size in bytes, checked against an inclusive range. */
    public long bytes(String name, long min, long max) {
        return within(name, settings.getBytes(path(name)), min, max);
    }

    /** Returns a number, checked against an inclusive range. */
    public long number(String name, long min, long max) {
        return within(name, settings.getLong(path(name)), min, max);
    }

    /** Returns {@code value} if it is from {@code min} to {@code max}, inclusive. */
    public long within(String name, long value, long min, long max) {
        if (value < min || value > max) {
            String unit = name.endsWith("bytes") ? " bytes" : name.endsWith("interval") ? " ms" : "";
            throw new SettingsRefused(location(path(name)) + value + unit + " is not from " + min + " to " + max + ".");
        }
        return value;
    }

    /** Returns the path and origin of a setting, as a prefix for error messages. */
    public String location(String path) {
        return path + " (" + settings.getValue(path).origin().description() + "): ";
    }

    /** Returns the client address of each node that has one configured. */
    public Map<String, Contact> addresses() {
        Map<String, Contact> addresses = new TreeMap<>();
        settings.getObject(path("addresses")).forEach((node, value) -> {
            String text = String.valueOf(value.unwrapped());
            addresses.put(
                    node,
                    Contact.parse(text)
                            .orElseThrow(
                                    () -> new SettingsRefused(
                                            location(ConfigUtil.joinPath(root, "addresses", node)) + "\"" + text
                                                    + "\" is not an address. Write it as \"127.0.0.1:2379\", with a port from 1 to 65535.")));
        });
        return addresses;
    }

    /** Returns this node's client address. If there is none, the refusal suggests {@code standardPort}. */
    public Contact ownAddress(int standardPort) {
        String node = settings.getString("uitto.node");
        Contact address = addresses().get(node);
        if (address == null) {
            throw new SettingsRefused(path("addresses") + " has no client address for node " + node
                    + ". Add one such as " + node + " = \"127.0.0.1:" + standardPort + "\".");
        }
        return address;
    }

    /** Returns the settings without this node's address, for a node that listens on another one. */
    public Config withoutOwnAddress() {
        return settings.withoutPath(ConfigUtil.joinPath(root, "addresses", settings.getString("uitto.node")));
    }

    /** Returns {@code address} in the form that clients use. */
    public static Contact contact(InetSocketAddress address) {
        String host = address.getHostString();
        return new Contact(host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host, address.getPort());
    }

    /** Returns the TLS context of the client port, or empty if clients connect without TLS. */
    public <C> Optional<ServerTls<C>> tls(ServerTls.ContextFactory<C> factory) {
        return ServerTls.of(settings, path("tls"), factory);
    }

    /** Returns the error for listening at {@code host} beyond loopback without authentication, unless that network is declared trusted. */
    public Optional<String> openPortError(String host) {
        ListeningHost listening = new ListeningHost(host);
        boolean canHavePassword = settings.hasPath(path("password"));
        boolean authenticates = !settings.getString(path("tls.trusted-ca-file")).isEmpty()
                || (canHavePassword && !settings.getString(path("password")).isEmpty());
        if (authenticates || read(() -> settings.getBoolean(path(TRUSTED_NETWORK))) || !listening.isOpenToOthers()) {
            return Optional.empty();
        }
        return Optional.of(root.replaceFirst("^uitto-", "") + " would listen at " + listening
                + " without authentication, so anyone who reaches the port could read and change all data. Require client"
                + " certificates with --cert-file, --key-file and --trusted-ca-file (" + path("tls") + ")"
                + (canHavePassword ? ", or set " + path("password") : "")
                + ". Or, if only its clients can reach the port, pass --trusted-network (" + path(TRUSTED_NETWORK)
                + " = on).");
    }
}
