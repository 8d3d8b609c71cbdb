package org.uitto.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.Arrays;
import java.util.List;
import org.uitto.node.Contact;

/** The addresses of nodes as people write them into settings. */
public final class AddressParser {
    private static final String POINTS = "uitto.contact-points";
    private static final String MEMBERS = "uitto.members";

    private AddressParser() {}

    /** The contact points: a list, or one text with commas, such as an environment variable can hold. */
    static List<String> points(Config config) {
        if (config.getValue(POINTS).valueType() == ConfigValueType.STRING) {
            return Arrays.stream(config.getString(POINTS).split("[,\\s]+", -1))
                    .filter(text -> !text.isEmpty())
                    .toList();
        }
        try {
            return config.getStringList(POINTS);
        } catch (ConfigException.WrongType e) {
            throw SettingException.at(
                    config,
                    POINTS,
                    "it is no list of addresses. Write such as [\"10.0.0.1:7351\", \"10.0.0.2:7351\"].");
        }
    }

    /** The members, by their ids. */
    static ConfigObject members(Config config) {
        try {
            return config.getObject(MEMBERS);
        } catch (ConfigException.WrongType e) {
            throw SettingException.at(
                    config,
                    MEMBERS,
                    "each member needs an id. Write such as { a = \"10.0.0.1:7351\", b = \"10.0.0.2:7351\" }.");
        }
    }

    /** The address of the member at {@code path}. */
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
                    "an id with dots in it must be in quotes, or each dot begins a block. Write \""
                            + path.substring(MEMBERS.length() + 1) + rest + "\" = \"host:port\".");
        } else if (value.valueType() == ConfigValueType.LIST) {
            throw SettingException.at(config, path, "a member has one address. Write \"host:port\".");
        }
        return config.getString(path);
    }

    /** What to write in place of {@code text}, which is no address. */
    public static String advice(String text) {
        if (text.matches("[A-Za-z0-9._-]*_[A-Za-z0-9._-]*:[0-9]+")) {
            return "The name of a host has no underscore, and Pekko does not reach one that has. Give the machine another"
                    + " name, for which an alias will do, or write its IP address.";
        }
        String joined = text.replaceAll("\\s", "");
        if (!joined.equals(text) && Contact.parse(joined).isPresent()) {
            return "Leave out the blanks: \"" + joined + "\".";
        }
        int port = text.lastIndexOf(':');
        String inBrackets = port < 0 ? "" : "[" + text.substring(0, port) + "]" + text.substring(port);
        if (text.indexOf(':') < port && Contact.parse(inBrackets).isPresent()) {
            return "Write the IPv6 address in brackets: \"" + inBrackets + "\".";
        }
        return "Write host:port, such as \"127.0.0.1:7351\".";
    }
}
