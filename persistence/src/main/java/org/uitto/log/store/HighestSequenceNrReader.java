package org.uitto.log.store;

import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.Recovery;
import org.uitto.log.store.internal.LogJournalActor;

/**
 * Replies to any message with the highest sequence number of a log in the journal, as a {@link Long}. Writes nothing.
 */
final class HighestSequenceNrReader extends LogJournalActor {
    private final String persistenceId;

    private HighestSequenceNrReader(String persistenceId) {
        this.persistenceId = persistenceId;
    }

    static Props props(String persistenceId) {
        return Props.create(HighestSequenceNrReader.class, () -> new HighestSequenceNrReader(persistenceId));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Recovery recovery() {
        return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().matchAny(_ -> {}).build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchAny(_ -> getSender().tell(lastSequenceNr(), getSelf()))
                .build();
    }
}
