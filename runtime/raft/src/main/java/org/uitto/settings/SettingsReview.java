package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.text.internal.NameSuggester;

/** Validates all settings under {@code uitto} against their defaults. */
@InternalApi
public final class SettingsReview {
    private static final String ROOT = "uitto";

    /** Blocks whose keys are chosen by the user or defined by Pekko. */
    private static final Set<String> OPEN_BLOCKS = Set.of(
            "uitto.members",
            "uitto.as-loaded",
            "uitto.entities.store-by-type",
            "uitto.entities.shared-log-by-type",
            "uitto.kryo.registrations",
            "uitto.kryo.former-ids",
            "uitto.kryo.registrars",
            "uitto.event-loop",
            "uitto.proxy.mailbox",
            "uitto.journal.event-adapters",
            "uitto.journal.event-adapter-bindings");

    /** Blocks for which Pekko has additional defaults, and the paths of those. */
    private static final Map<String, String> PEKKO_DEFAULTS = Map.of(
            "uitto.journal", "pekko.persistence.journal-plugin-fallback",
            "uitto.snapshot-store", "pekko.persistence.snapshot-store-plugin-fallback",
            "uitto.lease", "pekko.coordination.lease");

    /** Keys that mark a block as the application's own plugin, lease, dispatcher or mailbox. */
    private static final Set<String> APPLICATION_BLOCK_KEYS =
            Set.of("class", "lease-class", "type", "executor", "mailbox-type");

    /**
     * The settings that determine where data is stored, each with the setting of the folder that is used if it is
     * misspelled.
     */
    private static final Map<String, String> DATA_LOCATION_SETTINGS = Map.of(
            "uitto.data-directory", "uitto.journal.directory",
            "uitto.journal.directory", "uitto.journal.directory",
            "uitto.snapshot-store.directory", "uitto.snapshot-store.directory",
            "uitto.log.journal", "uitto.journal.directory",
            "uitto.log.snapshot-store", "uitto.snapshot-store.directory");

    private static final Set<String> LOCATIONS = Set.of("uitto.backup.location", "uitto.backup.restore-from");
    private static final String H2_FILE = "uitto-h2.file";

    private final Config settings;
    private final Config defaults;
    private final boolean isStrict;
    private final Set<String> known = new TreeSet<>();
    private final List<Finding> findings = new ArrayList<>();

    private SettingsReview(Config settings, Config defaults, boolean isStrict) {
        this.isStrict = isStrict;
        this.settings = settings;
        this.defaults = defaults;
    }

    /**
     * Returns the errors and warnings about {@code settings}.
     *
     * @param defaults the merged {@code reference.conf} files, which define the known names
     */
    public static List<Finding> of(Config settings, Config defaults) {
        return new SettingsReview(settings, defaults, false).run();
    }

    /** Like {@link #of}, but every unknown setting is an error. Existing configurations may have some, so only new sources can use it. */
    public static List<Finding> strictlyOf(Config settings, Config defaults) {
        return new SettingsReview(settings, defaults, true).run();
    }

    private List<Finding> run() {
        ConfigObject defaultValue = defaults.getObject(ROOT);
        collectKnownPaths(ROOT, defaultValue);
        block(ROOT, settings.getObject(ROOT), defaultValue);
        if (settings.hasPath(H2_FILE)) {
            String file = settings.getString(H2_FILE);
            FolderName.quotes(H2_FILE, file)
                    .or(() -> FolderName.databaseLeftBehind(H2_FILE, file))
                    .ifPresent(findings::add);
        }
        // Other folders are derived from it, so their errors would name a setting that the user has not written.
        findings.sort(Comparator.comparing(finding -> !finding.path().equals("uitto.data-directory")));
        return findings;
    }

    private void collectKnownPaths(String path, ConfigObject block) {
        block.forEach((name, value) -> {
            String inner = inner(path, name);
            if (value instanceof ConfigObject object && !object.isEmpty() && !OPEN_BLOCKS.contains(inner)) {
                collectKnownPaths(inner, object);
            } else {
                known.add(inner);
            }
        });
    }

    private static String inner(String path, String name) {
        return path + "." + ConfigUtil.joinPath(name);
    }

    private void block(String path, ConfigObject block, ConfigObject defaultBlock) {
        for (Map.Entry<String, ConfigValue> entry : block.entrySet()) {
            String inner = inner(path, entry.getKey());
            ConfigValue value = entry.getValue();
            ConfigValue defaultValue = defaultBlock.get(entry.getKey());
            boolean isLeftOpen = value.valueType() == ConfigValueType.NULL || OPEN_BLOCKS.contains(inner);
            if (!isLeftOpen && (!value.equals(defaultValue) || mayNameFolder(inner, value))) {
                setting(inner, value, Optional.ofNullable(defaultValue), isPekkoSetting(path, entry.getKey()));
            }
        }
    }

    /** The defaults include system properties and environment variables, so a folder is checked even if it equals its default. */
    private static boolean mayNameFolder(String path, ConfigValue value) {
        return value instanceof ConfigObject
                || ((path.endsWith("directory") || LOCATIONS.contains(path)) && !"".equals(value.unwrapped()));
    }

    private void setting(String path, ConfigValue value, Optional<ConfigValue> defaultValue, boolean isPekkoSetting) {
        if (defaultValue.isEmpty()) {
            if (!isPekkoSetting) {
                reportUnknown(path, value);
            }
        } else if (!(defaultValue.get() instanceof ConfigObject defaultBlock)) {
            value(path, value, defaultValue.get());
        } else if (value instanceof ConfigObject block) {
            block(path, block, defaultBlock);
        } else {
            findings.add(Finding.refused(
                    path,
                    "it is a block of settings, not a value. Write " + path + " { ... }; its keys are "
                            + String.join(", ", new TreeSet<>(defaultBlock.keySet())) + "."));
        }
    }

    private boolean isPekkoSetting(String path, String name) {
        String more = PEKKO_DEFAULTS.get(path);
        return more != null
                && defaults.hasPath(more)
                && defaults.getObject(more).containsKey(name);
    }

    private void value(String path, ConfigValue value, ConfigValue defaultValue) {
        if (defaultValue.valueType() == ConfigValueType.LIST) {
            return; // Validated where it is read, because more than lists are accepted.
        }
        if (value.valueType() == ConfigValueType.LIST || value.valueType() == ConfigValueType.OBJECT) {
            findings.add(Finding.refused(path, "one value is needed here, such as " + text(defaultValue) + "."));
            return;
        }
        String example = String.valueOf(defaultValue.unwrapped());
        if (path.endsWith(".directory") || path.equals("uitto.data-directory")) {
            String name = settings.getString(path);
            FolderName.problem(path, name)
                    .or(() -> FolderName.dataLeftBehind(path, name))
                    .ifPresent(findings::add);
        } else if (path.endsWith("-directory") && !settings.getString(path).isEmpty()) {
            FolderName.problem(path, settings.getString(path)).ifPresent(findings::add);
        } else if (LOCATIONS.contains(path)) {
            FolderName.problemOfLocation(path, settings.getString(path)).ifPresent(findings::add);
        } else if (defaultValue.valueType() == ConfigValueType.NUMBER) {
            checkReadable(path, "not a number. Write a value such as " + example + ".", () -> settings.getDouble(path));
        } else if (defaultValue.valueType() == ConfigValueType.BOOLEAN
                || Set.of("on", "off").contains(example)) {
            checkReadable(path, "neither on nor off.", () -> settings.getBoolean(path));
        } else if (!settings.getString(path).equals("off")) {
            SettingUnit.of(example).ifPresent(unitKind -> checkQuantity(path, unitKind));
        }
    }

    private void checkQuantity(String path, SettingUnit unitKind) {
        unitKind.problem(settings, defaults, path)
                .map(problem -> Finding.refused(path, problem))
                .or(() -> unitKind.warning(settings, defaults, path).map(warning -> Finding.warning(path, warning)))
                .ifPresent(findings::add);
    }

    private void checkReadable(String path, String problem, Runnable reading) {
        try {
            reading.run();
        } catch (ConfigException _) {
            findings.add(Finding.refused(path, text(settings.getValue(path)) + " is " + problem));
        }
    }

    private static String text(ConfigValue value) {
        return "\"" + value.unwrapped() + "\"";
    }

    private void reportUnknown(String path, ConfigValue value) {
        if (value instanceof ConfigObject object && !Collections.disjoint(object.keySet(), APPLICATION_BLOCK_KEYS)) {
            return;
        }
        int before = findings.size();
        reportMisspelled(path, value);
        if (findings.size() == before) {
            findings.add(
                    isStrict
                            ? Finding.refused(path, "Uitto has no such setting. See docs/reference/configuration.md.")
                            : Finding.warning(path, "Uitto has no such setting, so it is ignored."));
        }
    }

    private void reportMisspelled(String path, ConfigValue value) {
        if (value instanceof ConfigObject object) {
            object.forEach((name, inner) -> reportMisspelled(inner(path, name), inner));
        } else {
            suggestion(path, value).ifPresent(suggestion -> findings.add(misspelled(path, suggestion)));
        }
    }

    private Optional<String> suggestion(String path, ConfigValue value) {
        String folder = path.substring(0, path.lastIndexOf('.')) + ".directory";
        boolean isFolder =
                known.contains(folder) && String.valueOf(value.unwrapped()).contains("/");
        return isFolder ? Optional.of(folder) : NameSuggester.suggestSetting(path, known);
    }

    private Finding misspelled(String path, String suggestion) {
        if (isStrict) {
            return Finding.refused(path, "there is no such setting. Did you mean " + suggestion + "?");
        }
        String text = "there is no such setting, so it is ignored. Did you mean " + suggestion + "?";
        String folder = DATA_LOCATION_SETTINGS.get(suggestion);
        if (folder == null
                || !isDefault(suggestion)
                || (suggestion.equals("uitto.data-directory") && !isDefault(folder))) {
            return Finding.warning(path, text);
        }
        String used = settings.getString(folder);
        return hasData(used)
                ? Finding.warning(
                        path,
                        text + " The data of this node is in " + used
                                + ": remove this line, or stop the node, move the data and correct the line.")
                : Finding.refused(path, text + " Without it the data would go to " + used + ".");
    }

    private boolean isDefault(String path) {
        return settings.getValue(path).equals(defaults.getValue(path));
    }

    private static boolean hasData(String folder) {
        try {
            return Files.exists(Path.of(folder, "identity"));
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
