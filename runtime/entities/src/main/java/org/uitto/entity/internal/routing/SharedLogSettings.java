package org.uitto.entity.internal.routing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.uitto.internal.types.HostedType;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.text.internal.NameSuggester;

/** The settings that select the shared log of a new entity type. */
public final class SharedLogSettings {
    private static final String DEFAULT = "uitto.entities.shared-log";
    private static final String BY_TYPE = "uitto.entities.shared-log-by-type";
    private static final String NONE = "none";
    private static final String RULE =
            "a name such as main, without the prefix shared- of its group, of 1 to 80 letters, digits, '.', '-' or '_'.";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    /** Words that look as if they turned the feature on or off. */
    private static final Set<String> AMBIGUOUS = Set.of(NONE, "off", "on", "no", "yes", "false", "true", "own");

    private SharedLogSettings() {}

    /**
     * Returns the group of the log for a type; empty for its own groups.
     *
     * @param groupCount the number of groups that the type is configured with
     * @throws ConfigurationException if a setting is invalid
     */
    public static Optional<String> logOf(Config config, String type, int groupCount) {
        Optional<String> log = parse(DEFAULT, config.getValue(DEFAULT)).filter(_ -> groupCount == 1);
        for (Map.Entry<String, ConfigValue> entry : config.getConfig(BY_TYPE).entrySet()) {
            String setting = BY_TYPE + "." + entry.getKey();
            Optional<String> own = parse(setting, entry.getValue());
            if (typeOf(entry).equals(type)) {
                if (own.isPresent() && groupCount > 1) {
                    throw invalid(
                            setting,
                            entry.getValue(),
                            "entity type " + type + " has " + groupCount
                                    + " groups, so it cannot be in a shared log. Remove this entry, or give the type one group.");
                }
                log = own;
            }
        }
        return log;
    }

    /** Returns whether a setting names the log with this group. */
    public static boolean isConfigured(Config config, String group) {
        return Stream.concat(
                        Stream.of(config.getValue(DEFAULT)),
                        config.getConfig(BY_TYPE).entrySet().stream().map(Map.Entry::getValue))
                .anyMatch(value -> group.equals(SharedLog.PREFIX + value.unwrapped()));
    }

    /** Returns a warning for each entry of {@code shared-log-by-type} that names none of {@code types}. */
    public static List<String> unknownTypes(Config config, Collection<String> types) {
        return config.getConfig(BY_TYPE).entrySet().stream()
                .filter(entry -> !types.contains(typeOf(entry)))
                .map(entry -> BY_TYPE + "." + entry.getKey() + " ("
                        + entry.getValue().origin().description()
                        + ") has no effect so far: this node has initialized no entity type named " + typeOf(entry)
                        + "."
                        + NameSuggester.didYouMean(typeOf(entry), types))
                .sorted()
                .toList();
    }

    private static String typeOf(Map.Entry<String, ConfigValue> entry) {
        return String.join(".", ConfigUtil.splitPath(entry.getKey()));
    }

    /**
     * Returns the group of the log with this name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static String groupOf(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("\"" + name + "\" is not the name of a shared log. Use " + RULE);
        }
        return HostedType.groupOfLog(name);
    }

    private static boolean isName(String name) {
        // The group of such a log would be shared-shared-main.
        return NAME.matcher(name).matches()
                && !name.startsWith(SharedLog.PREFIX)
                && !AMBIGUOUS.contains(name.toLowerCase(Locale.ROOT));
    }

    private static Optional<String> parse(String setting, ConfigValue value) {
        String name = String.valueOf(value.unwrapped());
        if (name.equals(NONE)) {
            return Optional.empty();
        } else if (!isName(name)) {
            throw invalid(setting, value, "\"" + name + "\" is not the name of a log. Use none, or " + RULE);
        }
        return Optional.of(HostedType.groupOfLog(name));
    }

    private static ConfigurationException invalid(String setting, ConfigValue value, String problem) {
        return new ConfigurationException(setting + " (" + value.origin().description() + "): " + problem);
    }
}
