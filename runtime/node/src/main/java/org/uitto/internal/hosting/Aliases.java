package org.uitto.internal.hosting;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.uitto.log.GroupId;

/**
 * The group names that this process knows to be parts of shared logs. A part never leaves its log under the same name while the type is in use, so they are never forgotten.
 * Thread-safe.
 */
public final class Aliases {
    private final Map<GroupId, GroupId> logs = new ConcurrentHashMap<>();
    private final List<BiConsumer<GroupId, GroupId>> listeners = new CopyOnWriteArrayList<>();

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

    public void add(GroupId part, GroupId log) {
        if (logs.putIfAbsent(part, log) == null) {
            listeners.forEach(listener -> listener.accept(part, log));
        }
    }

    /** Reports each later alias, with its log. {@code listener} must not block. */
    void subscribe(BiConsumer<GroupId, GroupId> listener) {
        listeners.add(listener);
    }

    Map<GroupId, GroupId> all() {
        return new TreeMap<>(logs);
    }
}
