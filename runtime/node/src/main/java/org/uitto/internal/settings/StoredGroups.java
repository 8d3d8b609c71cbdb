package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.SegmentJournal;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.settings.DatabaseSettings;

/** Lists the groups that have a log in a node's journal. Pekko's journal interface has no such operation, so this depends on the plugin. */
public final class StoredGroups {
    private StoredGroups() {}

    /** Returns the groups of {@code node}; empty unless the journal is the embedded one or that of the JDBC plugin. Fails if it is unreadable. */
    public static CompletionStage<Optional<Set<GroupId>>> list(ActorSystem<?> system, NodeId node) {
        Config config = system.settings().config();
        String plugin = PersistencePluginStarter.journal(config);
        CompletionStage<List<String>> ids;
        if (config.getString(plugin + ".class").equals(SegmentJournal.class.getName())) {
            ids = JournalAccess.of(Adapter.toClassic(system), plugin)
                    .thenCompose(JournalAccess::store)
                    .thenApplyAsync(SegmentStore::persistenceIds, blocking(system));
        } else if (JdbcPersistenceIds.isJdbc(config, plugin)) {
            ids = CompletableFuture.supplyAsync(() -> inDatabase(system, plugin), blocking(system));
        } else {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return ids.thenApply(all -> Optional.of(groupsOf(node, all))).exceptionally(failure -> {
            system.log()
                    .warn(
                            "Cannot list the groups in journal {}: {}. New groups start at protocol version 8 unless a"
                                    + " running group has a higher one; see docs/operate/upgrade.md.",
                            plugin,
                            failure.getMessage());
            throw new CompletionException(failure);
        });
    }

    /** Returns the persistence id of the layout that {@code node} stores for the entity type with this first group. */
    public static String layoutId(String firstGroup, String node) {
        return "uitto/" + firstGroup + "/groups/" + node;
    }

    private static Executor blocking(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    private static List<String> inDatabase(ActorSystem<?> system, String plugin) {
        Config config = system.settings().config();
        Config settings = DatabaseSettings.corrections(config, List.of(plugin))
                .withFallback(config)
                .getConfig(plugin);
        List<String> ids = new ArrayList<>();
        try {
            JdbcPersistenceIds.list(
                    Adapter.toClassic(system), settings, JdbcPersistenceIds.journalTable(settings), "uitto/", ids::add);
        } catch (ReflectiveOperationException | SQLException e) {
            throw new CompletionException(e);
        }
        return ids;
    }

    /** Returns the groups whose log on {@code node} has one of these ids. */
    public static Set<GroupId> groupsOf(NodeId node, Collection<String> persistenceIds) {
        Pattern log = Pattern.compile("uitto/([^/]+)/(?:generation-\\d+/)?" + Pattern.quote(node.value()));
        return persistenceIds.stream()
                .map(log::matcher)
                .filter(Matcher::matches)
                .map(id -> new GroupId(id.group(1)))
                .collect(Collectors.toSet());
    }
}
