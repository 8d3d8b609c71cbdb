package org.uitto.spring;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertyResolver;
import org.uitto.spring.SpringSettings.Property;
import org.uitto.text.internal.NameSuggester;

/**
 * A setting, or a block of them, as Spring's properties define it. Its default supplies the spelling of its keys and the kind of its value. As
 * in Spring, a later source adds to a map, and replaces a list.
 */
final class SettingTree {
    private static final String MAPS_OF_PEKKO =
            ".*\\.(serializers|serialization-(bindings|identifiers)|event-adapter(s|-bindings)|migrations)";
    private static final String TEXTS = "(?i).*(password|secret|key|name|cluster|directory|location|store)";

    private final String path;
    private final @Nullable ConfigValue defaultValue;
    private final Map<String, SettingTree> children = new HashMap<>();
    private boolean isList;

    /** The property that names this setting itself. */
    private @Nullable Property own;

    /** The last property that names this setting or one below it. */
    private @Nullable Property latest;

    /** The key of a child, and the number of words that spell it. */
    private record Key(String name, int wordCount) {}

    SettingTree(String path, @Nullable ConfigValue defaultValue) {
        this.path = path;
        this.defaultValue = defaultValue;
    }

    /** Stores {@code property} under the name that {@code words} spell. Returns false if it is meant for another program. */
    boolean put(List<String> words, Property property) {
        boolean isBlock = !isMap() && !isList && (defaultValue instanceof ConfigObject || !children.isEmpty());
        if (words.isEmpty() && isBlock && property.value().toString().matches("(\\{})?")) {
            return true; // A heading without entries, as in a profile whose lines are commented out.
        }
        boolean isIndexed = !words.isEmpty() && isIndex(words.getFirst(), property);
        boolean continuesList = isList && latest != null && latest.source().equals(property.source());
        if (words.isEmpty() || (isIndexed && !continuesList)) {
            children.clear();
            isList = isIndexed;
            own = isIndexed ? null : property;
        }
        if (!words.isEmpty()) {
            Key key = keyOf(words, property);
            SettingTree child = key == null ? null : children.getOrDefault(key.name, newChild(key.name));
            if (key == null || child == null || !child.put(words.subList(key.wordCount, words.size()), property)) {
                return false;
            }
            children.put(key.name, child);
        }
        latest = property;
        return true;
    }

    private SettingTree newChild(String key) {
        ConfigValue childDefault = defaultValue instanceof ConfigObject block ? block.get(key) : null;
        return new SettingTree(path.isEmpty() ? key : path + "." + key, childDefault);
    }

    private boolean isIndex(String word, Property property) {
        return property.isVariable()
                ? word.matches("\\d+") && defaultValue instanceof ConfigList
                : word.matches("\\[\\d+]") && !(defaultValue instanceof ConfigObject);
    }

    /** Returns whether the application chooses the keys of this block. */
    private boolean isMap() {
        return (path.startsWith("uitto.") && defaultValue instanceof ConfigObject block && block.isEmpty())
                || path.matches(MAPS_OF_PEKKO);
    }

    private @Nullable Key keyOf(List<String> words, Property property) {
        String first = words.getFirst();
        if (first.startsWith("[") || isIndex(first, property)) {
            return new Key(first.replaceAll("^\\[|]$", ""), 1);
        } else if (isMap() && !property.isVariable()) {
            return new Key(String.join(".", words), words.size());
        }
        Set<String> known = new TreeSet<>(defaultValue instanceof ConfigObject block ? block.keySet() : Set.of());
        if (property.isVariable()) {
            known.addAll(children.keySet()); // Only a file can show the case of a map's key.
        }
        List<Key> spellings = new ArrayList<>();
        for (int count = property.isVariable() ? words.size() : 1; count >= (isMap() ? words.size() : 1); count--) {
            spellings.add(new Key(String.join("-", words.subList(0, count)), count));
        }
        for (Key spelling : spellings) {
            for (String name : known) {
                if (relaxed(name).equals(relaxed(spelling.name))) {
                    return new Key(name, spelling.wordCount);
                }
            }
        }
        if (isMap() && !path.equals("uitto.members")) {
            latest = property;
            throw refused("a variable's name cannot show the case of a key. Set the whole map, as Name=value.");
        } else if (isMap() || (path.startsWith("uitto") && !property.isOfTheProcess())) {
            return spellings.getFirst(); // SettingsReview refuses it, unless its block is open.
        }
        // Pekko accepts settings without a default, so only a similar name shows that an unknown one is mistyped.
        for (Key spelling : spellings) {
            NameSuggester.suggestSetting(spelling.name, known).ifPresent(name -> {
                throw new ConfigurationException(path + "." + spelling.name + " (" + property.origin()
                        + "): there is no such setting. Did you mean " + path + "." + name + "?");
            });
        }
        return property.isOfTheProcess() ? null : spellings.getFirst();
    }

    private static String relaxed(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }

    /** Returns the value. Placeholders are resolved only now, so that those of an overridden property need no value. */
    ConfigValue toValue(PropertyResolver resolver) {
        if (isList) {
            List<ConfigValue> elements = new ArrayList<>();
            while (elements.size() < children.size()) {
                SettingTree element = children.get(String.valueOf(elements.size()));
                if (element == null) {
                    throw refused("the list has no element [" + elements.size() + "]. Number its elements from 0.");
                }
                elements.add(element.toValue(resolver));
            }
            return valueOf(elements);
        }
        Map<String, ConfigValue> entries = new HashMap<>();
        children.forEach((key, child) -> entries.put(key, child.toValue(resolver)));
        ConfigValue value = own == null ? valueOf(Map.of()) : convert(own, resolver);
        return entries.isEmpty() ? value : valueOf(entries).withFallback(value);
    }

    private ConfigValue convert(Property property, PropertyResolver resolver) {
        Object value = property.value();
        if (value instanceof Boolean isOn) {
            return valueOf(isOn ? "on" : "off"); // YAML reads "off" as false, but some settings take off or a duration.
        } else if (value instanceof Number || value instanceof Map || value instanceof Collection) {
            return valueOf(value);
        }
        String text;
        try {
            text = property.isVariable()
                    ? resolver.resolvePlaceholders(value.toString())
                    : resolver.resolveRequiredPlaceholders(value.toString());
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage()).split(" in value ", 2)[0]; // The value may be secret.
            throw refused(problem + ". Set that property or environment variable.");
        }
        List<String> parts = text.isBlank() ? List.of() : List.of(text.strip().split("\\s*,\\s*", 0));
        if (defaultValue instanceof ConfigList) {
            return valueOf(parts);
        } else if (isMap()) {
            return valueOf(entriesOf(parts)).withFallback(valueOf("")); // The text hides further fallbacks.
        }
        boolean isText = defaultValue != null && defaultValue.unwrapped().equals("");
        return valueOf(isText || path.matches(TEXTS) ? text : withPekkosUnit(text));
    }

    private Map<String, String> entriesOf(List<String> parts) {
        Map<String, String> entries = new HashMap<>();
        for (String part : parts) {
            String[] entry = part.split("\\s*=\\s*", 2);
            if (entry.length < 2 || entries.put(entry[0], entry[1]) != null) {
                throw refused("\"" + part + "\" is invalid. Write key=value,key=value, with each key once.");
            }
        }
        return entries;
    }

    /** Converts an ISO-8601 duration, and a size such as {@code 10MB}, whose unit is binary in Spring. */
    private String withPekkosUnit(String text) {
        if (!text.matches("P(\\d+D)?(T\\d[\\d.HMS]*)?") || text.equals("P")) {
            return text.replaceFirst("^(\\d+)([KMGT])B$", "$1 $2iB");
        }
        try {
            Duration duration = Duration.parse(text);
            return duration.toNanosPart() % 1_000_000 == 0 ? duration.toMillis() + " ms" : duration.toNanos() + " ns";
        } catch (DateTimeParseException | ArithmeticException _) {
            throw refused("\"" + text + "\" is not a duration. Write a value such as 10s or PT10S.");
        }
    }

    private ConfigValue valueOf(Object value) {
        return ConfigValueFactory.fromAnyRef(value, origin());
    }

    private ConfigurationException refused(String problem) {
        return new ConfigurationException(path + " (" + origin() + "): " + problem);
    }

    private String origin() {
        return latest == null ? "Spring's environment" : latest.origin();
    }
}
