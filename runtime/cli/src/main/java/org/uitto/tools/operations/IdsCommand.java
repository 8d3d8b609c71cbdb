package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.tools.terminal.LineEscaper;
import picocli.CommandLine.Command;

/** {@code ids}: lists the ids of the entities of a type. */
@Command(
        name = "ids",
        description =
                "Lists the ids of the entities of a type, one per line. An id that needs escapes, or starts with a quote, is a JSON string.")
public final class IdsCommand extends ScanCommand {
    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        return EntityInspection.exportOf(system, key)
                .ids()
                .map(ids ->
                        new ExportPage(ids.lines().stream().map(this::lineOf).toList(), 0, ids.progress()));
    }

    private String lineOf(String id) {
        if (format.isJson()) {
            return jsonObject().put("id", id).toString();
        }
        return id.startsWith("\"") || !LineEscaper.ofData(id).equals(id)
                ? '"' + new String(JsonStringEncoder.getInstance().quoteAsString(id)) + '"'
                : id;
    }
}
