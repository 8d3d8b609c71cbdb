package org.uitto.entity.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Lists the persistence ids in the tables of {@code pekko-persistence-jdbc}. That plugin's {@code currentPersistenceIds} omits an entity
 * whose events were all deleted, although the journal keeps a marker row for it and it may have a snapshot. Its durable
 * state store cannot list ids at all.
 *
 * <p>The plugin is called by reflection, because Uitto does not depend on it and Slick's type names differ between its versions.
 */
final class JdbcTables {
    private static final String PACKAGE = "org.apache.pekko.persistence.jdbc.";

    private static final Config ONE_CONNECTION =
            ConfigFactory.parseString("slick.db { numThreads = 1, maxConnections = 1, minConnections = 1 }");

    private JdbcTables() {}

    /** Returns whether {@code plugin} belongs to {@code pekko-persistence-jdbc} and uses one of its own table layouts. */
    static boolean isJdbc(Config config, String plugin) {
        return SourcePlugins.text(config, plugin + ".class").startsWith(PACKAGE)
                && SourcePlugins.text(config, plugin + ".dao").startsWith(PACKAGE);
    }

    /** Returns whether {@code plugin} is the durable state store of {@code pekko-persistence-jdbc}. */
    static boolean isJdbcStateStore(Config config, String plugin) {
        return SourcePlugins.text(config, plugin + ".class").startsWith(PACKAGE + "state.");
    }

    /** Returns the write plugin of a JDBC read journal, if it is configured for the same database and table. */
    static Optional<String> writePluginOf(Config config, String readJournal) {
        String write = SourcePlugins.text(config, readJournal + ".write-plugin");
        if (!isJdbc(config, readJournal) || !isJdbc(config, write)) {
            return Optional.empty();
        }
        Config reader = config.getConfig(readJournal);
        Config writer = config.getConfig(write);
        boolean isSame = journalTable(reader).equals(journalTable(writer))
                && Stream.of(
                                "use-shared-db",
                                "slick.jndiName",
                                "slick.jndiDbName",
                                "slick.db.url",
                                "slick.db.properties",
                                journalTable(reader))
                        .allMatch(path -> Objects.equals(valueAt(reader, path), valueAt(writer, path)));
        return isSame ? Optional.of(write) : Optional.empty();
    }

    private static @Nullable Object valueAt(Config config, String path) {
        return config.hasPath(path) ? config.getAnyRef(path) : null;
    }

    private static boolean isLegacy(Config plugin) {
        return plugin.getString("dao").contains(".legacy.");
    }

    private static String journalTable(Config plugin) {
        return isLegacy(plugin) ? "tables.legacy_journal" : "tables.event_journal";
    }

    /** Passes each persistence id in the journal table to {@code ids}. Blocks. */
    static void listJournal(ActorSystem system, String plugin, Consumer<String> ids) {
        list(system, plugin, journalTable(system.settings().config().getConfig(plugin)), ids);
    }

    /** Passes each persistence id in the snapshot table to {@code ids}. Blocks. */
    static void listSnapshots(ActorSystem system, String plugin, Consumer<String> ids) {
        boolean isLegacy = isLegacy(system.settings().config().getConfig(plugin));
        list(system, plugin, isLegacy ? "tables.legacy_snapshot" : "tables.snapshot", ids);
    }

    /** Passes each persistence id in the durable state table to {@code ids}. Blocks. */
    static void listStates(ActorSystem system, String plugin, Consumer<String> ids) {
        list(system, plugin, "tables.durable_state", ids);
    }

    private static void list(ActorSystem system, String plugin, String table, Consumer<String> ids) {
        Config settings = system.settings().config().getConfig(plugin);
        try {
            Object extension = Class.forName(
                            PACKAGE + "db.SlickExtension",
                            true,
                            ((ExtendedActorSystem) system).dynamicAccess().classLoader())
                    .getMethod("get", ActorSystem.class)
                    .invoke(null, system);
            Object slick = extension
                    .getClass()
                    .getMethod("database", Config.class)
                    .invoke(extension, ONE_CONNECTION.withFallback(settings));
            Object database = call(slick, "database");
            try (Connection connection = (Connection) call(call(database, "source"), "createConnection")) {
                query(connection, settings.getConfig(table), ids);
            } finally {
                boolean isJndi = settings.hasPath("slick.jndiName") || settings.hasPath("slick.jndiDbName");
                if ((Boolean) call(slick, "allowShutdown") && !isJndi) { // Otherwise the application owns the pool.
                    call(database, "close");
                }
            }
        } catch (ReflectiveOperationException e) {
            throw SourcePlugins.unavailable(plugin, Objects.requireNonNullElse(e.getCause(), e));
        } catch (SQLException e) {
            throw SourcePlugins.unavailable(plugin, e);
        }
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static void query(Connection connection, Config table, Consumer<String> ids) throws SQLException {
        String quote = connection.getMetaData().getIdentifierQuoteString();
        String schema = SourcePlugins.text(table, "schemaName").trim();
        String sql = "SELECT DISTINCT " + quote + table.getString("columnNames.persistenceId") + quote + " FROM "
                + (schema.isEmpty() ? "" : quote + schema + quote + ".")
                + quote + table.getString("tableName") + quote;
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                ids.accept(rows.getString(1));
            }
        }
    }
}
