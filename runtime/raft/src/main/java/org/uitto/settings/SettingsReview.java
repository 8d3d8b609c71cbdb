package org.uitto.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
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

/** Validates all settings under {@code uitto} against their defaults, and the names under roots such as {@code uitto-web}. */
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
            "uitto.event-loop.raft",
            "uitto.event-loop.handlers",
            "uitto.event-loop.selector",
            "uitto.event-loop.connections",
            "uitto.event-loop.remoting",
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

    /** The settings of earlier releases that no longer exist, each with the reason. */
    private static final Map<String, String> DELETED = Map.of(
            "uitto.replica.always-copy-state-up-to",
            "every mutable state is copied, unless its class has @Immutable",
            "uitto.idempotency.max-command-bytes",
            "a key stores only a hash of its command");

    /** The settings that determine where data is stored, each with the setting of the folder that is used without it. */
    private static final Map<String, String> DATA_LOCATIONS = Map.of(
            "uitto.data-directory", "uitto.journal.directory",
            "uitto.journal.directory", "uitto.journal.directory",
            "uitto.snapshot-store.directory", "uitto.snapshot-store.directory",
            "uitto.log.journal", "uitto.journal.directory",
            "uitto.log.snapshot-store", "uitto.snapshot-store.directory");

    private static final Set<String> LOCATIONS = Set.of("uitto.backup.location", "uitto.backup.restore-from");
    private static final String H2_FILE = "uitto-h2.file";

    private final Config settings;
    private final Config defaults;
    private final Set<String> known = new TreeSet<>();
    private final List<Finding> findings = new ArrayList<>();

    private SettingsReview(Config settings, Config defaults) {
        this.settings = settings;
        this.defaults = defaults;
    }

    /**
     * Returns the errors and warnings about {@code settings}.
     *
     * @param defaults the merged {@code reference.conf} files, which define the known names
     */
    public static List<Finding> of(Config settings, Config defaults) {
        return new SettingsReview(settings, defaults).run();
    }

    /** Returns the merged {@code reference.conf} files. Unlike {@code defaultReference}, it has no system property as a known setting. */
    public static Config defaults(ClassLoader loader) {
        Config system = ConfigFactory.systemProperties();
        for (String root : system.root().keySet()) {
            if (root.startsWith(ROOT) || root.equals("pekko")) {
                system = system.withoutPath(ConfigUtil.joinPath(root));
            }
        }
        return ConfigFactory.defaultReferenceUnresolved(loader)
                .withFallback(system)
                .resolve();
    }

    private List<Finding> run() {
        defaults.root().forEach((root, value) -> {
            if ((root.equals(ROOT) || root.startsWith(ROOT + "-"))
                    && value instanceof ConfigObject defaultBlock
                    && settings.root().get(root) instanceof ConfigObject block) {
                known.clear();
                collectKnownPaths(root, defaultBlock);
                block(root, block, defaultBlock);
            }
        });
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
                if (defaultValue != null) {
                    setting(inner, value, defaultValue);
                } else if (!isPekkoSetting(path, entry.getKey())) {
                    reportUnknown(inner, value, defaultBlock);
                }
            }
        }
    }

    /** The defaults may include environment variables, so a folder is checked even if it equals its default. */
    private static boolean mayNameFolder(String path, ConfigValue value) {
        return value instanceof ConfigObject
                || ((path.endsWith("directory") || LOCATIONS.contains(path)) && !"".equals(value.unwrapped()));
    }

    private void setting(String path, ConfigValue value, ConfigValue defaultValue) {
        boolean isOfLibrary = path.startsWith(ROOT + "."); // A server validates its own values.
        if (!(defaultValue instanceof ConfigObject defaultBlock)) {
            if (isOfLibrary) {
                value(path, value, defaultValue);
            }
        } else if (value instanceof ConfigObject block) {
            if (isOfLibrary || !(defaultBlock.isEmpty() || isApplicationBlock(defaultBlock))) {
                block(path, block, defaultBlock);
            }
        } else if (isOfLibrary) {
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

    private static boolean isApplicationBlock(ConfigValue value) {
        return value instanceof ConfigObject block && !Collections.disjoint(block.keySet(), APPLICATION_BLOCK_KEYS);
    }

    /** @param siblings the defaults of the enclosing block */
    private void reportUnknown(String path, ConfigValue value, ConfigObject siblings) {
        if (isApplicationBlock(value)) {
            return;
        }
        int before = findings.size();
        reportRecognized(path, value);
        // As under Spring: all code in a process shares the system properties, so one that resembles no setting may be
        // meant for other code.
        boolean mayBeForeign = path.lastIndexOf('.') == ROOT.length()
                && value.origin().description().equals("system properties");
        if (findings.size() == before && !mayBeForeign) {
            findings.add(Finding.refused(
                    path,
                    "there is no such setting in the modules on the class path. Remove it, or use one of "
                            + String.join(", ", new TreeSet<>(siblings.keySet()))
                            + "; see docs/reference/configuration.md."));
        }
    }

    /** Reports the settings at or below {@code path} that were deleted, or that resemble a known one. */
    private void reportRecognized(String path, ConfigValue value) {
        if (DELETED.containsKey(path)) {
            findings.add(Finding.refused(
                    path, "this setting no longer exists, because " + DELETED.get(path) + ". Remove the line."));
        } else if (value instanceof ConfigObject object) {
            object.forEach((name, inner) -> reportRecognized(inner(path, name), inner));
        } else {
            suggestion(path, value)
                    .ifPresent(nearest -> findings.add(Finding.refused(
                            path, "there is no such setting. Did you mean " + nearest + "?" + dataInUse(nearest))));
        }
    }

    private Optional<String> suggestion(String path, ConfigValue value) {
        String folder = path.substring(0, path.lastIndexOf('.')) + ".directory";
        boolean isFolder =
                known.contains(folder) && String.valueOf(value.unwrapped()).contains("/");
        return isFolder ? Optional.of(folder) : NameSuggester.suggestSetting(path, known);
    }

    /** An earlier release has ignored the line, so correcting it alone would leave the node's data behind. */
    private String dataInUse(String nearest) {
        String folder = DATA_LOCATIONS.get(nearest);
        return folder != null && hasData(settings.getString(folder))
                ? " The data of this node is in " + settings.getString(folder)
                        + ": remove this line, or move the data and correct the line."
                : "";
    }

    private static boolean hasData(String folder) {
        try {
            return Files.exists(Path.of(folder, "identity"));
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
