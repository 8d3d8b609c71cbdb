package org.uitto.entity.importing;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.uitto.internal.settings.JdbcPersistenceIds;

/** Imports entities from a journal and a snapshot store. */
record EventImportSource(ImportRun run, SourceJournal journal, SourceSnapshots snapshots, ImportTranslator translator)
        implements ImportSource {
    static EventImportSource of(ImportRun run, SourceJournal journal, SourceSnapshots snapshots) {
        if (!journal.showsManifests()) {
            run.progress()
                    .warn(journal.plugin() + " does not show whether events need a typed event adapter."
                            + " Name the plugin that wrote them with withWriteJournal.");
        }
        return new EventImportSource(run, journal, snapshots, new ImportTranslator(run.plan()));
    }

    @Override
    public CompletionStage<List<String>> entityIds() {
        Config config = run.system().settings().config();
        EntityIdCollector ids = new EntityIdCollector(run, journal.plugin());
        boolean isJdbc = JdbcPersistenceIds.isJdbc(config, journal.plugin());
        CompletionStage<?> listed =
                isJdbc ? ids.addTable(JdbcTables::listJournal, journal.plugin()) : ids.addAll(journal.persistenceIds());
        String store = snapshots.plugin().orElse("");
        if (!store.isEmpty() && JdbcPersistenceIds.isJdbc(config, store)) {
            listed = listed.thenCompose(_ -> ids.addTable(JdbcTables::listSnapshots, store));
        }
        return listed.thenApply(_ -> ids.checked());
    }

    @Override
    public CompletionStage<Done> transfer(String entityId) {
        return new SingleEntityImporter(this, entityId).start();
    }
}
