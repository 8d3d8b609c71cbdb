package org.uitto.internal.hosting;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.shared.LogCommand;

/** The group names that this process knows to be parts of shared logs. Only a retirement removes one. Thread-safe. */
public final class Aliases {
    private final Map<GroupId, GroupId> logs = new ConcurrentHashMap<>();
    private final Map<GroupId, GroupId> firstGroupsOfMoved = new ConcurrentSkipListMap<>();
    private final List<BiConsumer<GroupId, GroupId>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<GroupId>> removalListeners = new CopyOnWriteArrayList<>();

    /** Returns the group of the log that has {@code group} as a part, if one is known. */
    public Optional<GroupId> logOf(GroupId group) {
        return Optional.ofNullable(logs.get(group));
    }

    public Optional<String> logOf(String group) {
        return logOf(new GroupId(group)).map(GroupId::value);
    }

    /** Returns the Raft group that is known to hold the data of {@code group}: its log, or else itself. */
    public GroupId resolve(GroupId group) {
        return logs.getOrDefault(group, group);
    }

    /** Returns a part that a move of the type with this first group has created, if one is known. */
    public Optional<GroupId> movedPartOf(GroupId first) {
        return firstGroupsOfMoved.entrySet().stream()
                .filter(part -> part.getValue().equals(first))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public void add(String part, String log) {
        add(new GroupId(part), new GroupId(log));
    }

    public void add(GroupId part, GroupId log) {
        if (!logs.containsKey(part) && !SliceOwners.firstGroupOf(part).equals(part)) {
            firstGroupsOfMoved.put(part, SliceOwners.firstGroupOf(part));
        }
        if (logs.putIfAbsent(part, log) == null) {
            listeners.forEach(listener -> listener.accept(part, log));
        }
    }

    /** Takes the catalog of a log. */
    public void update(GroupId log, LogCommand.PartNames catalog) {
        catalog.parts().forEach(part -> add(new GroupId(part), log));
        catalog.retired().forEach(part -> remove(new GroupId(part), log));
    }

    void remove(GroupId part, GroupId log) {
        if (logs.remove(part, log)) {
            firstGroupsOfMoved.remove(part);
            removalListeners.forEach(listener -> listener.accept(part));
        }
    }

    /** Reports each later removal. {@code listener} must not block. */
    void subscribeToRemovals(Consumer<GroupId> listener) {
        removalListeners.add(listener);
    }

    /** Reports each later alias, with its log. {@code listener} must not block. */
    void subscribe(BiConsumer<GroupId, GroupId> listener) {
        listeners.add(listener);
    }

    public Map<GroupId, GroupId> all() {
        return new TreeMap<>(logs);
    }
}
