package org.uitto.internal.types;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.log.GroupId;

/**
 * Finds the entity types that this node stores, but that its application has not initialized. A new type waits for them, because it may be one of
 * them under another name. Thread-safe.
 */
final class AbsentTypes {
    private static final String SETTING = "uitto.entities.absent-types";
    private static final String BUILT_IN_PREFIX = "Uitto";

    private final NodeEnvironment environment;
    private final Supplier<LocalReplicaRunner> hosting;
    private final Aliases aliases;
    private final Predicate<GroupId> isInitialized;
    private final Predicate<GroupId> runsLog;

    /** The groups that the journal has listed, except those that were found to have no entries. */
    private final Set<GroupId> stored = new ConcurrentSkipListSet<>();

    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile boolean isListed;

    /** @param isInitialized takes the first group of a type */
    AbsentTypes(
            NodeEnvironment environment,
            Supplier<LocalReplicaRunner> hosting,
            Aliases aliases,
            Predicate<GroupId> isInitialized,
            Predicate<GroupId> runsLog) {
        this.environment = environment;
        this.hosting = hosting;
        this.aliases = aliases;
        this.isInitialized = isInitialized;
        this.runsLog = runsLog;
    }

    /** Starts to list the groups in the journal. */
    void load() {
        read(() -> environment
                .storedGroups(environment.settings().node().orElseThrow())
                .thenAccept(listed -> {
                    listed.ifPresent(stored::addAll);
                    isListed = true;
                }));
    }

    private void read(Supplier<CompletionStage<Void>> step) {
        if (isReading.compareAndSet(false, true)) {
            var _ = step.get().whenComplete((_, _) -> isReading.set(false));
        }
    }

    /** Returns why the type of {@code group} must not start without entities; empty if it may. Callers repeat the call while they wait. */
    Optional<String> obstacleTo(GroupId group) {
        Optional<String> added = applicationTypeOf(group);
        if (added.isEmpty()) {
            return Optional.empty();
        } else if (!isListed) {
            load();
            return Optional.of("the node has not listed the groups in its journal yet");
        }
        List<GroupId> groups = stored.stream().filter(this::isAbsent).toList();
        if (!groups.isEmpty()) { // They may be empty, or retired by now.
            read(() -> hosting.get()
                    .withData(groups)
                    .thenAccept(found -> groups.stream()
                            .filter(each -> !found.contains(each))
                            .forEach(stored::remove)));
        }
        Stream<GroupId> parts =
                aliases.all().keySet().stream().filter(part -> runsLog.test(aliases.resolve(part)) && isAbsent(part));
        List<String> absent = Stream.concat(groups.stream(), parts)
                .flatMap(each -> applicationTypeOf(each).stream())
                .distinct()
                .sorted()
                .toList();
        return absent.isEmpty()
                ? Optional.empty()
                : Optional.of(added.get() + " would start empty, while this node stores " + String.join(" and ", absent)
                        + ", which the application has not initialized. If you have renamed a type, give its key the old name again."
                        + " Otherwise add it to " + SETTING + ", which keeps its data");
    }

    private boolean isAbsent(GroupId group) {
        return !isInitialized.test(SliceOwners.firstGroupOf(group))
                && applicationTypeOf(group)
                        .filter(type -> !environment
                                .system()
                                .settings()
                                .config()
                                .getStringList(SETTING)
                                .contains(type))
                        .isPresent();
    }

    private static Optional<String> applicationTypeOf(GroupId group) {
        return SliceOwners.typeOf(group.value()).filter(type -> !type.startsWith(BUILT_IN_PREFIX));
    }
}
