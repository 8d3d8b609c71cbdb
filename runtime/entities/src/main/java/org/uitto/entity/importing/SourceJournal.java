package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.internal.settings.JdbcPersistenceIds;
import org.uitto.journal.query.javadsl.SegmentReadJournal;

/** The journal from which entities are imported. Events come from its write plugin if that is known, and otherwise from a query. */
final class SourceJournal {
    /** The time that a plugin may take to reply. It exceeds the time for which the cluster may apply backpressure. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String HINT =
            " Each journal has a write plugin and a read plugin: specify the read plugin, such as jdbc-read-journal,"
                    + " uitto.journal.query, pekko.persistence.r2dbc.query or pekko.persistence.cassandra.query.";

    private final ActorSystem<?> system;
    private final String plugin;
    private final ReadJournal queries;
    private final @Nullable SourceJournalReplayer replays;

    /** @throws ConfigurationException if {@code plugin} is not a read journal, or cannot do what {@code plan} needs */
    SourceJournal(ActorSystem<?> system, String plugin, ImportPlan plan) {
        Config config = system.settings().config();
        if (!SourcePlugins.isConfigured(config, plugin)) {
            throw new ConfigurationException(plugin + ": there is no such setting." + HINT);
        }
        this.system = system;
        this.plugin = plugin;
        try {
            this.queries = PersistenceQuery.get(system).getReadJournalFor(ReadJournal.class, plugin);
        } catch (Exception e) { // Scala code can throw undeclared checked exceptions.
            throw new ConfigurationException(describe(config, plugin) + " is not a read journal plugin." + HINT, e);
        }
        Optional<String> embedded =
                queries instanceof SegmentReadJournal segments ? Optional.of(segments.writePlugin()) : Optional.empty();
        this.replays = Optional.ofNullable(plan.writeJournal)
                .or(() -> embedded)
                .or(() -> JdbcTables.writePluginOf(config, plugin))
                .map(write -> new SourceJournalReplayer(system, write))
                .orElse(null);
        if (!(queries instanceof CurrentPersistenceIdsQuery) && plan.entityIds == null) {
            throw new ConfigurationException(
                    describe(config, plugin) + " cannot list persistence ids. Name the entities with withEntityIds.");
        } else if (replays == null
                && (plan.eventAdapter != null || !(queries instanceof CurrentEventsByPersistenceIdQuery))) {
            throw new ConfigurationException(describe(config, plugin) + " cannot read "
                    + (plan.eventAdapter != null
                            ? "the manifests that an event adapter needs"
                            : "the events of an entity")
                    + ". Name the plugin that wrote the events with withWriteJournal.");
        }
        boolean listsAll = embedded.isPresent() || JdbcPersistenceIds.isJdbc(config, plugin);
        if (!listsAll && plan.entityIds == null && plan.expectedCount == null) {
            throw new ConfigurationException(describe(config, plugin)
                    + " may not list the entities whose events were all deleted, so the import could miss them. Name them with"
                    + " withEntityIds, with an empty list if the application deletes no events, or verify the total with"
                    + " withExpectedCount.");
        }
    }

    private static String describe(Config config, String plugin) {
        String type = plugin + ".class";
        return config.hasPath(type)
                ? plugin + ": " + config.getString(type) + " ("
                        + config.getValue(type).origin().description() + ")"
                : plugin;
    }

    /** Returns the id of the read journal. */
    String plugin() {
        return plugin;
    }

    boolean showsManifests() {
        return replays != null;
    }

    /** Returns the persistence ids that the read journal lists, if it can list any. */
    Source<String, NotUsed> persistenceIds() {
        return queries instanceof CurrentPersistenceIdsQuery ids ? ids.currentPersistenceIds() : Source.empty();
    }

    /** Returns the events from a sequence number, inclusive. Fails with a {@link RunFailedException} if the journal is unavailable. */
    Source<StoredEvent, ?> events(String persistenceId, long from) {
        return SourcePlugins.failingRunIfUnavailable(
                system, plugin, read(persistenceId, from), read(persistenceId, Long.MAX_VALUE / 2));
    }

    private Source<StoredEvent, ?> read(String persistenceId, long from) {
        if (replays != null) {
            return replays.events(persistenceId, from);
        }
        return Source.single(persistenceId)
                .flatMapConcat(id -> ((CurrentEventsByPersistenceIdQuery) queries)
                        .currentEventsByPersistenceId(id, from, Long.MAX_VALUE))
                .idleTimeout(TIMEOUT)
                .map(envelope -> new StoredEvent(envelope.sequenceNr(), envelope.event(), ""));
    }
}
