package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.ExportPage;
import picocli.CommandLine.Command;

/** {@code count}: prints the number of entities of a type. */
@Command(name = "count", description = "Prints the number of entities of a type.")
public final class CountCommand extends ScanCommand {
    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        return Source.completionStage(EntityInspection.exportOf(system, key).count())
                .map(count -> format.isJson()
                        ? jsonObject().put("type", type).put("count", count).toString()
                        : count.toString())
                .map(line -> new ExportPage(List.of(line), 0, 1));
    }
}
