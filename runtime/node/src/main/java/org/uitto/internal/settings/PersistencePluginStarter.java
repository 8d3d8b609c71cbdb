package org.uitto.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.Persistence;
import org.uitto.settings.DatabaseSettings;

/**
 * Validates and starts a node's journal and snapshot store plugins before the first group uses them. A misconfigured
 * plugin would otherwise fail the group permanently.
 */
public final class PersistencePluginStarter {
    private static final String JOURNAL = "uitto.log.journal";
    private static final String SNAPSHOT_STORE = "uitto.log.snapshot-store";

    private static final String DEFAULT_JOURNAL = "pekko.persistence.journal.plugin";
    private static final String DEFAULT_SNAPSHOT_STORE = "pekko.persistence.snapshot-store.plugin";

    private static final String ACCEPT_DATA_LOSS = "uitto-h2.accept-data-loss";

    private PersistencePluginStarter() {}

    /** Refuses H2, which has no fsync on commit, unless the configuration accepts the loss. */
    static void requireFsync(Config config) {
        if (config.hasPath(ACCEPT_DATA_LOSS) && config.getBoolean(ACCEPT_DATA_LOSS)) {
            return;
        }
        for (String path : List.of(JOURNAL, SNAPSHOT_STORE)) {
            String plugin = selected(config, path, path.equals(JOURNAL) ? DEFAULT_JOURNAL : DEFAULT_SNAPSHOT_STORE);
            if (!plugin.isEmpty() && isH2(config, plugin)) {
                throw SettingException.at(
                        config,
                        path,
                        plugin + " stores its data in H2, which has no fsync on commit, so a power failure loses"
                                + " acknowledged writes. If this data may be lost, set " + ACCEPT_DATA_LOSS + " = on."
                                + " Otherwise set it only until you have switched the nodes to another journal, one"
                                + " at a time. See docs/operate/journals.md.");
            }
        }
    }

    private static boolean isH2(Config config, String plugin) {
        String shared = plugin + ".use-shared-db";
        String profile = config.hasPath(shared)
                ? "pekko-persistence-jdbc.shared-databases." + config.getString(shared) + ".profile"
                : plugin + ".slick.profile";
        return config.hasPath(profile) && config.getString(profile).equals("slick.jdbc.H2Profile$");
    }

    /**
     * Starts the plugins with their final settings.
     *
     * @throws SettingException if a plugin cannot store data with its settings
     */
    public static void prepare(ActorSystem<?> system) {
        Config config = system.settings().config();
        String journal = journal(config);
        String snapshotStore = plugin(config, SNAPSHOT_STORE, DEFAULT_SNAPSHOT_STORE);
        Config corrections = DatabaseSettings.corrections(config, List.of(journal, snapshotStore));
        if (!corrections.isEmpty()) {
            // The first look-up of a plugin fixes its settings.
            Persistence persistence = Persistence.get(Adapter.toClassic(system));
            persistence.adaptersFor(journal, corrections);
            persistence.snapshotStoreFor(snapshotStore, corrections);
        }
    }

    /** Returns the actors of the plugins, which are created on first use. */
    public static List<ActorRef<Object>> actors(ActorSystem<?> system) {
        Config config = system.settings().config();
        Persistence persistence = Persistence.get(Adapter.toClassic(system));
        Config noOverrides = ConfigFactory.empty();
        return List.of(
                Adapter.toTyped(persistence.journalFor(journal(config), noOverrides)),
                Adapter.toTyped(persistence.snapshotStoreFor(
                        plugin(config, SNAPSHOT_STORE, DEFAULT_SNAPSHOT_STORE), noOverrides)));
    }

    static String journal(Config config) {
        return plugin(config, JOURNAL, DEFAULT_JOURNAL);
    }

    /** @param ifEmpty the setting of Pekko's default plugin, used if {@code path} is empty */
    private static String selected(Config config, String path, String ifEmpty) {
        return config.getString(config.getString(path).isEmpty() ? ifEmpty : path);
    }

    private static String plugin(Config config, String path, String ifEmpty) {
        String plugin = selected(config, path, ifEmpty);
        if (plugin.isEmpty() && path.equals(SNAPSHOT_STORE)) {
            return "pekko.persistence.no-snapshot-store";
        }
        if (plugin.isEmpty() || !config.hasPath(plugin + ".class")) {
            throw SettingException.at(
                    config,
                    path,
                    "\"" + plugin
                            + "\" is not a plugin: the configuration has no block of that name with a class. Is its file"
                            + " included? See docs/operate/journals.md.");
        }
        return plugin;
    }
}
