package org.uitto.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.Arrays;
import java.util.List;
import org.uitto.node.Contact;

/** Reads node addresses from the configuration, and explains common mistakes. */
public final class AddressParser {
    private static final String CONTACT_POINTS = "uitto.contact-points";
    private static final String MEMBERS = "uitto.members";

    private AddressParser() {}

    /** Returns the contact points: a list, or one comma-separated string, as from an environment variable. */
    static List<String> contactPoints(Config config) {
        if (config.getValue(CONTACT_POINTS).valueType() == ConfigValueType.STRING) {
            return Arrays.stream(config.getString(CONTACT_POINTS).split("[,\\s]+", -1))
                    .filter(text -> !text.isEmpty())
                    .toList();
        }
        try {
            return config.getStringList(CONTACT_POINTS);
        } catch (ConfigException.WrongType _) {
            throw SettingException.at(
                    config,
                    CONTACT_POINTS,
                    "not a list of addresses. Write, for example, [\"10.0.0.1:7351\", \"10.0.0.2:7351\"].");
        }
    }

    /** Returns the members by id. */
    static ConfigObject members(Config config) {
        try {
            return config.getObject(MEMBERS);
        } catch (ConfigException.WrongType _) {
            throw SettingException.at(
                    config,
                    MEMBERS,
                    "each member needs an id. Write, for example, { a = \"10.0.0.1:7351\", b = \"10.0.0.2:7351\" }.");
        }
    }

    /** Returns the address of the member at {@code path}. */
    static String ofMember(Config config, String path) {
        ConfigValue value = config.getValue(path);
        if (value instanceof ConfigObject block) {
            String rest = block.toConfig().entrySet().stream()
                    .map(inner -> "." + inner.getKey())
                    .findFirst()
                    .orElse("");
            throw SettingException.at(
                    config,
                    path,
                    "an id that contains dots must be quoted, or each dot starts a nested block. Write \""
                            + path.substring(MEMBERS.length() + 1) + rest + "\" = \"host:port\".");
        } else if (value.valueType() == ConfigValueType.LIST) {
            throw SettingException.at(config, path, "a member has one address. Write \"host:port\".");
        }
        return config.getString(path);
    }

    /** Returns a hint on how to correct the invalid address {@code text}. */
    public static String hint(String text) {
        if (text.matches("[A-Za-z0-9._-]*_[A-Za-z0-9._-]*:[0-9]+")) {
            return "A host name must not contain an underscore; Pekko cannot connect to such a host. Use another"
                    + " name or an alias for the machine, or its IP address.";
        }
        String joined = text.replaceAll("\\s", "");
        if (!joined.equals(text) && Contact.parse(joined).isPresent()) {
            return "Remove the whitespace: \"" + joined + "\".";
        }
        int port = text.lastIndexOf(':');
        String inBrackets = port < 0 ? "" : "[" + text.substring(0, port) + "]" + text.substring(port);
        if (text.indexOf(':') < port && Contact.parse(inBrackets).isPresent()) {
            return "Write the IPv6 address in brackets: \"" + inBrackets + "\".";
        }
        return "Write host:port, such as \"127.0.0.1:7351\".";
    }
}
