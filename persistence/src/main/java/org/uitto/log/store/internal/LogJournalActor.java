package org.uitto.log.store.internal;

import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** A persistent actor that keeps its events in the journal of the Raft logs, and takes no snapshots. */
public abstract class LogJournalActor extends AbstractPersistentActor {
    /** The last event of a log whose entity type or actor is being retired. */
    protected static final String RETIREMENT_MARKER = "retired";

    /** Returns the logger for failures of the journal. It is Pekko's, which a simulation turns off because it injects such failures. */
    protected final LoggingAdapter journalLog() {
        return Logging.getLogger(getContext().getSystem(), this);
    }

    @Override
    public String journalPluginId() {
        // Called by the superclass's constructor, when no field of a subclass is set yet.
        return getContext().getSystem().settings().config().getString("uitto.log.journal");
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none());
    }
}
