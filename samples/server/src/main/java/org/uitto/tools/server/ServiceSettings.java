package org.uitto.tools.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import java.io.File;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLException;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The block of a node's settings about clients that it serves, such as etcd's: what all such blocks have.
 *
 * @param root the name of the block
 */
public record ServiceSettings(Config settings, String root) {
    /**
     * What {@code reading} makes of it.
     *
     * @throws SettingsRefused if a setting is out of its range, or of another form
     */
    public <T> T read(Callable<T> reading) {
        try {
            return reading.call();
        } catch (SettingsRefused e) {
            throw e;
        } catch (ConfigException e) {
            throw new SettingsRefused(String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException | SSLException e) {
            throw new SettingsRefused(root + ".tls.cert-file, its key-file or " + root + ".tls.trusted-ca-file: "
                    + e.getMessage() + ". They must be there, in PEM.");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The full path of {@code name}. */
    public String path(String name) {
        return root + "." + name;
    }

    /** A size in bytes. */
    public long bytes(String name, long least, long most) {
        return within(name, settings.getBytes(path(name)), least, most);
    }

    /** A number. */
    public long number(String name, long least, long most) {
        return within(name, settings.getLong(path(name)), least, most);
    }

    /** Gives {@code value} if it is from {@code least} to {@code most}. */
    public long within(String name, long value, long least, long most) {
        if (value < least || value > most) {
            String unit = name.endsWith("bytes") ? " bytes" : name.endsWith("interval") ? " ms" : "";
            throw new SettingsRefused(place(path(name)) + value + unit + " is not from " + least + " to " + most + ".");
        }
        return value;
    }

    /** Where the setting at {@code path} is, for messages. */
    public String place(String path) {
        return path + " (" + settings.getValue(path).origin().description() + "): ";
    }

    /** Where each node serves clients, as far as that is said. */
    public Map<String, Contact> addresses() {
        Map<String, Contact> addresses = new TreeMap<>();
        settings.getObject(path("addresses")).forEach((node, value) -> {
            String text = String.valueOf(value.unwrapped());
            addresses.put(
                    node,
                    Contact.parse(text)
                            .orElseThrow(() -> new SettingsRefused(
                                    place(ConfigUtil.joinPath(root, "addresses", node)) + "\"" + text
                                            + "\" is no address. Write it as \"127.0.0.1:2379\", with a port from 1 to"
                                            + " 65535.")));
        });
        return addresses;
    }

    /** The same settings for a node that listens elsewhere than they say. */
    public Config withoutOwnAddress() {
        return settings.withoutPath(ConfigUtil.joinPath(root, "addresses", settings.getString("uitto.node")));
    }

    /** How clients write {@code address}. */
    public static Contact contact(InetSocketAddress address) {
        String host = address.getHostString();
        return new Contact(host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host, address.getPort());
    }

    /**
     * The PEM files for client connections.
     *
     * @param trustedCa the CA that must have signed a client's certificate; empty if clients need none
     */
    public record TlsFiles(File certificate, File key, Optional<File> trustedCa) {}

    /** Returns the TLS files, or empty if clients connect without TLS. */
    public Optional<TlsFiles> tls() {
        Config files = settings.getConfig(path("tls"));
        String authority = files.getString("trusted-ca-file");
        if ((files.getString("cert-file") + files.getString("key-file") + authority).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new TlsFiles(
                new File(files.getString("cert-file")),
                new File(files.getString("key-file")),
                authority.isEmpty() ? Optional.empty() : Optional.of(new File(authority))));
    }
}
