package org.uitto.journal.query;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.uitto.journal.query.internal.EventQueries;
import org.uitto.journal.query.javadsl.SegmentReadJournal;

/** The plugin class of the embedded journal's read journal. */
@InternalApi
public final class SegmentReadJournalProvider implements ReadJournalProvider {
    private final EventQueries queries;

    /**
     * Creates the plugin; called by Pekko.
     *
     * @param config the configuration under {@code plugin}
     */
    public SegmentReadJournalProvider(ExtendedActorSystem system, Config config, String plugin) {
        queries = new EventQueries(system, config, plugin);
    }

    @Override
    public SegmentReadJournal javadslReadJournal() {
        return new SegmentReadJournal(queries);
    }

    @Override
    public org.uitto.journal.query.scaladsl.SegmentReadJournal scaladslReadJournal() {
        return new org.uitto.journal.query.scaladsl.SegmentReadJournal(queries);
    }
}
