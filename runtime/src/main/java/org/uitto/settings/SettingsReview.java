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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** One look over all settings under {@code uitto}, beside their defaults. */
public final class SettingsReview {
    private static final String ROOT = "uitto";

    /** Blocks with names that their authors choose, or that Pekko knows. */
    private static final Set<String> OPEN_BLOCKS = Set.of(
            "uitto.members",
            "uitto.kryo.registrations",
            "uitto.kryo.registrars",
            "uitto.event-loop",
            "uitto.proxy.mailbox",
            "uitto.journal.event-adapters",
            "uitto.journal.event-adapter-bindings");

    /** Where Pekko has defaults of its own for a block. */
    private static final Map<String, String> MORE_DEFAULTS = Map.of(
            "uitto.journal", "pekko.persistence.journal-plugin-fallback",
            "uitto.snapshot-store", "pekko.persistence.snapshot-store-plugin-fallback",
            "uitto.lease", "pekko.coordination.lease");

    /** A block with one of these is something of the application's own: a plugin, a lease, a dispatcher, a mailbox. */
    private static final Set<String> MARKS_OF_OTHERS =
            Set.of("class", "lease-class", "type", "executor", "mailbox-type");

    /** What says where data go, and the folder that is used if it is not understood. */
    private static final Map<String, String> SAY_WHERE_DATA_GO = Map.of(
            "uitto.journal.directory", "uitto.journal.directory",
            "uitto.snapshot-store.directory", "uitto.snapshot-store.directory",
            "uitto.log.journal", "uitto.journal.directory",
            "uitto.log.snapshot-store", "uitto.snapshot-store.directory");

    private final Config settings;
    private final Config defaults;
    private final Set<String> known = new TreeSet<>();
    private final List<Finding> findings = new ArrayList<>();

    private SettingsReview(Config settings, Config defaults) {
        this.settings = settings;
        this.defaults = defaults;
    }

    /**
     * What there is to say of {@code settings}, which may be nothing.
     *
     * @param defaults what the files {@code reference.conf} say, whose names are the known ones
     */
    public static List<Finding> of(Config settings, Config defaults) {
        SettingsReview review = new SettingsReview(settings, defaults);
        ConfigObject byDefault = defaults.getObject(ROOT);
        review.learn(ROOT, byDefault);
        review.block(ROOT, settings.getObject(ROOT), byDefault);
        return review.findings;
    }

    private void learn(String path, ConfigObject block) {
        block.forEach((name, value) -> {
            String inner = inner(path, name);
            if (value instanceof ConfigObject object && !object.isEmpty() && !OPEN_BLOCKS.contains(inner)) {
                learn(inner, object);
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
            ConfigValue byDefault = defaultBlock.get(entry.getKey());
            boolean isLeftOpen = value.valueType() == ConfigValueType.NULL || OPEN_BLOCKS.contains(inner);
            if (!isLeftOpen && !value.equals(byDefault)) {
                setting(inner, value, Optional.ofNullable(byDefault), isPekkos(path, entry.getKey()));
            }
        }
    }

    private void setting(String path, ConfigValue value, Optional<ConfigValue> byDefault, boolean isPekkos) {
        if (byDefault.isEmpty()) {
            if (!isPekkos) {
                unknown(path, value);
            }
        } else if (!(byDefault.get() instanceof ConfigObject defaultBlock)) {
            value(path, value, byDefault.get());
        } else if (value instanceof ConfigObject block) {
            block(path, block, defaultBlock);
        } else {
            findings.add(Finding.refused(
                    path,
                    "it is a block of settings, not a value. Write " + path + " { ... }; in it can be "
                            + String.join(", ", new TreeSet<>(defaultBlock.keySet())) + "."));
        }
    }

    private boolean isPekkos(String path, String name) {
        String more = MORE_DEFAULTS.get(path);
        return more != null
                && defaults.hasPath(more)
                && defaults.getObject(more).containsKey(name);
    }

    private void value(String path, ConfigValue value, ConfigValue byDefault) {
        if (byDefault.valueType() == ConfigValueType.LIST) {
            return; // Said where it is read, which takes more than lists.
        }
        if (value.valueType() == ConfigValueType.LIST || value.valueType() == ConfigValueType.OBJECT) {
            findings.add(Finding.refused(path, "one value is needed here, such as " + text(byDefault) + "."));
            return;
        }
        String example = String.valueOf(byDefault.unwrapped());
        if (path.endsWith(".directory")) {
            FolderName.problem(path, settings.getString(path)).ifPresent(findings::add);
        } else if (byDefault.valueType() == ConfigValueType.NUMBER) {
            read(path, "no number. Write such as " + example + ".", () -> settings.getDouble(path));
        } else if (byDefault.valueType() == ConfigValueType.BOOLEAN
                || Set.of("on", "off").contains(example)) {
            read(path, "neither on nor off.", () -> settings.getBoolean(path));
        } else if (!settings.getString(path).equals("off")) {
            SettingUnit.of(example).ifPresent(quantity -> measured(path, quantity));
        }
    }

    private void measured(String path, SettingUnit quantity) {
        quantity.problem(settings, defaults, path)
                .map(problem -> Finding.refused(path, problem))
                .or(() -> quantity.doubt(settings, defaults, path).map(doubt -> Finding.warning(path, doubt)))
                .ifPresent(findings::add);
    }

    private void read(String path, String problem, Runnable reading) {
        try {
            reading.run();
        } catch (ConfigException e) {
            findings.add(Finding.refused(path, text(settings.getValue(path)) + " is " + problem));
        }
    }

    private static String text(ConfigValue value) {
        return "\"" + value.unwrapped() + "\"";
    }

    private void unknown(String path, ConfigValue value) {
        if (value instanceof ConfigObject object && !Collections.disjoint(object.keySet(), MARKS_OF_OTHERS)) {
            return;
        }
        int before = findings.size();
        leaves(path, value);
        if (findings.size() == before) {
            findings.add(Finding.warning(path, "Uitto has no such setting, and does not look at it."));
        }
    }

    private void leaves(String path, ConfigValue value) {
        if (value instanceof ConfigObject object) {
            object.forEach((name, inner) -> leaves(inner(path, name), inner));
        } else {
            meant(path, value).ifPresent(meant -> findings.add(misspelled(path, meant)));
        }
    }

    private Optional<String> meant(String path, ConfigValue value) {
        String folder = path.substring(0, path.lastIndexOf('.')) + ".directory";
        boolean isFolder =
                known.contains(folder) && String.valueOf(value.unwrapped()).contains("/");
        return isFolder ? Optional.of(folder) : NameSuggester.to(path, known);
    }

    private Finding misspelled(String path, String meant) {
        String text = "there is no such setting, so it is not looked at. Is " + meant + " meant?";
        String folder = SAY_WHERE_DATA_GO.get(meant);
        if (folder == null || !settings.getValue(meant).equals(defaults.getValue(meant))) {
            return Finding.warning(path, text);
        }
        String used = settings.getString(folder);
        return hasData(used)
                ? Finding.warning(
                        path,
                        text + " The data of this node are in " + used + ": leave this line out, or stop the node, move"
                                + " the data and write the line anew.")
                : Finding.refused(path, text + " Without it the data would go to " + used + ".");
    }

    private static boolean hasData(String folder) {
        try {
            return Files.exists(Path.of(folder, "identity"));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
