package org.uitto;

import com.typesafe.config.Config;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.journal.inmem.InmemJournal;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;
import scala.util.Try;

/** An in-memory journal that, for selected groups, stores a write and then reports it as failed. */
public final class FailAfterWriteJournal extends InmemJournal {
    public static final String SETTINGS = """
        troubled-journal {
          class = "org.uitto.FailAfterWriteJournal"
          plugin-dispatcher = "pekko.actor.default-dispatcher"
        }
        uitto.log.journal = "troubled-journal"
        """;

    /** The groups whose writes fail. */
    public static final Set<String> FAILING_GROUPS = ConcurrentHashMap.newKeySet();

    public FailAfterWriteJournal(Config config) {
        super(config);
    }

    @Override
    public Future<Seq<Try<BoxedUnit>>> asyncWriteMessages(Seq<AtomicWrite> messages) {
        Future<Seq<Try<BoxedUnit>>> stored = super.asyncWriteMessages(messages);
        boolean fails = messages.exists(write ->
                FAILING_GROUPS.stream().anyMatch(group -> write.persistenceId().startsWith("uitto/" + group + "/")));
        return fails ? Futures.failed(new IllegalStateException("the disk is away")) : stored;
    }
}
