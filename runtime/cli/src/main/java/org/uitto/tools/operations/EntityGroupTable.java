package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.terminal.TextTable;
import picocli.CommandLine;

/** The groups of an entity type with their slices, entity counts and voters, and the split in progress. */
record EntityGroupTable(ClusterSharding sharding, EntityTypeKey<?> key, GroupLayout layout, ClusterView view) {
    /** Prints the table, and returns the exit code. */
    int print(CommandLine command, OutputFormat format, Duration timeout) {
        List<EntityGroup> groups = layout.groups(key);
        List<CompletableFuture<Optional<Integer>>> counts = groups.stream()
                .map(group -> sharding.count(key, layout, group, timeout)
                        .handle((count, _) -> Optional.ofNullable(count))
                        .toCompletableFuture())
                .toList();
        List<List<String>> rows = new ArrayList<>(List.of(List.of("GROUP", "SLICES", "ENTITIES", "VOTERS")));
        List<String> silent = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            EntityGroup group = groups.get(i);
            Optional<Integer> count = counts.get(i).join();
            List<String> voters = view.members(view.groupOf(new GroupId(group.name()))).stream()
                    .flatMap(members -> members.voters().stream())
                    .map(NodeId::value)
                    .toList();
            rows.add(List.of(
                    group.name(),
                    group.minSlice() + "-" + group.maxSlice(),
                    count.map(String::valueOf).orElse("?"),
                    String.join(" ", voters)));
            format.printJson(command.getOut(), () -> line(group, count, voters));
            if (count.isEmpty()) {
                silent.add(group.name());
            }
        }
        TextTable.aligned(rows).forEach(row -> format.printText(command.getOut(), row));
        layout.pending().ifPresent(split -> format.printText(command.getOut(), describe(key, split)));
        silent.forEach(group -> command.getErr().println(group + " did not count its entities. See \"status\"."));
        return silent.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private ObjectNode line(EntityGroup group, Optional<Integer> count, List<String> voters) {
        return jsonObject()
                .put("group", group.name())
                .put("min_slice", group.minSlice())
                .put("max_slice", group.maxSlice())
                .put("entities", count.orElse(null))
                .putPOJO("voters", voters)
                .putPOJO(
                        "split",
                        layout.pending()
                                .filter(split ->
                                        GroupLayout.nameOf(key, split.parent()).equals(group.name()))
                                .map(split -> jsonObject()
                                        .put("new_group", GroupLayout.nameOf(key, split.number()))
                                        .put("phase", StatusTable.kebabCase(split.phase())))
                                .orElse(null));
    }

    /** Describes a split that is in progress. */
    static String describe(EntityTypeKey<?> key, Split split) {
        return "A split is in progress, in phase " + split.phase() + ": slices " + split.firstSlice() + " to "
                + (split.endSlice() - 1) + " go from " + GroupLayout.nameOf(key, split.parent()) + " to "
                + GroupLayout.nameOf(key, split.number()) + ".";
    }
}
