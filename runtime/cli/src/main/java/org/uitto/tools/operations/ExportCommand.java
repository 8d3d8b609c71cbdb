package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code export}: prints the states of the entities of some types, or the events of one type. */
@Command(
        name = "export",
        description =
                "Prints the states of all entities of some types as JSON Lines. Exits with 1 if the output is incomplete.",
        footer = {
            "%nSeveral types of one shared log are from one moment. A single type continues at another moment after a failure.",
            "The options that select keys are those of \"query\". Example:",
            "  export Order --view open --prefix anna"
        })
public final class ExportCommand extends ScanCommand {
    @Parameters(
            index = "1..*",
            paramLabel = "TYPE",
            description = "Further types, one after another. Each line then names its type.")
    private List<String> others = new ArrayList<>();

    @Option(names = "--events", description = "Print the events of one type instead.")
    private boolean events;

    @Option(names = "--one-moment", description = "Fail unless all states are from one moment of one log.")
    private boolean needsOneMoment;

    @Option(
            names = "--view",
            paramLabel = "VIEW",
            description =
                    "Print only the entities with a selected row in it, each once, in the order of the view within each group.")
    private @Nullable String view;

    @Mixin
    private KeyOptions keys = new KeyOptions();

    @Override
    String subject() {
        return String.join(", ", types());
    }

    private List<String> types() {
        return Stream.concat(Stream.of(type), others.stream()).distinct().toList();
    }

    @Override
    Source<ExportPage, ?> pages(ActorSystem<?> system, EntityTypeKey<?> key) {
        boolean isPlain = others.isEmpty() && view == null && !needsOneMoment;
        keys.validate();
        require(view != null || !keys.isGiven(), "The options that select keys need --view.");
        require(view == null || others.isEmpty(), "--view selects the entities of one type. Name only that type.");
        require(!events || isPlain, "--events takes one type, and neither --view nor --one-moment.");
        ClusterView known = Objects.requireNonNull(status);
        if (events) {
            return EntityInspection.exportOf(system, key).events();
        }
        EntityScan scan = TypeScans.of(system, known, types());
        Source<EntityScan.Page, ?> pages = isPlain
                ? scan.resuming()
                : view == null
                        ? scan.all(others.isEmpty() ? Format.EXPORT : Format.EXPORT_WITH_TYPE)
                        : scan.selected(
                                Format.EXPORT,
                                view,
                                keys.query(system, key, view, this::printError).range());
        if (!isPlain) {
            TypeScans.differentMoments(scan.logs().toCompletableFuture().join()).ifPresent(notice -> {
                if (needsOneMoment) {
                    throw new CompletionException(new IllegalStateException(notice));
                }
                printError(notice);
            });
        }
        return pages.map(page -> new ExportPage(page.lines(), page.omissionCount(), page.progress()));
    }
}
