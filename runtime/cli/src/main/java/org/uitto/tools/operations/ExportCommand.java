package org.uitto.tools.operations;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.log.ProtocolVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code export}: prints the states or the events of all entities of a type. */
@Command(
        name = "export",
        description =
                "Prints the states of all entities of a type as JSON Lines. Exits with 1 if the output is incomplete.")
public final class ExportCommand extends ScanCommand {
    @Option(names = "--events", description = "Print their events instead.")
    private boolean events;

    @Override
    int protocolVersion() {
        return ProtocolVersion.FIFTH;
    }

    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        EntityExport export = EntityInspection.exportOf(system, key);
        return events ? export.events() : export.states();
    }
}
