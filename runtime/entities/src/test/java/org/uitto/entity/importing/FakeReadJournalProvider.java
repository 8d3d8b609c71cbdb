package org.uitto.entity.importing;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;

/** Provides a {@link FakeReadJournal} to Pekko. */
public final class FakeReadJournalProvider implements ReadJournalProvider {
    private final FakeReadJournal journal;

    /** Called by Pekko, with the settings of the plugin. */
    public FakeReadJournalProvider(ExtendedActorSystem system, Config settings) {
        this.journal = FakeReadJournal.named(settings.getString("name"));
    }

    @Override
    public org.apache.pekko.persistence.query.scaladsl.ReadJournal scaladslReadJournal() {
        return new org.apache.pekko.persistence.query.scaladsl.ReadJournal() {};
    }

    @Override
    public ReadJournal javadslReadJournal() {
        return journal;
    }
}
