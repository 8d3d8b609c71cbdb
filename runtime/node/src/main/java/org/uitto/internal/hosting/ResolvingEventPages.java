package org.uitto.internal.hosting;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.history.EventPage;
import org.uitto.log.GroupId;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;

/** Reads the events of a group that may be a part of a shared log, without this process knowing that yet. Thread-safe. */
final class ResolvingEventPages implements EventPageSource {
    private final GroupId name;
    private final TypeLookup lookup;
    private final Function<GroupId, EventPageSource> factory;
    private final Map<GroupId, EventPageSource> sources = new HashMap<>();
    private final List<Consumer<EventPageSource>> options = new ArrayList<>();
    private volatile EventPageSource current;
    private volatile boolean isResolved;

    /** @param factory creates the reader, given the Raft group that has the events */
    ResolvingEventPages(GroupId name, TypeLookup lookup, Function<GroupId, EventPageSource> factory) {
        this.name = name;
        this.lookup = lookup;
        this.factory = factory;
        this.current = factory.apply(name);
        sources.put(name, current);
    }

    private synchronized EventPageSource select(GroupId group) {
        current = sources.computeIfAbsent(group, log -> {
            EventPageSource source = factory.apply(log);
            options.forEach(option -> option.accept(source));
            return source;
        });
        return current;
    }

    private synchronized void set(Consumer<EventPageSource> option) {
        options.add(option);
        sources.values().forEach(option);
    }

    @Override
    public CompletionStage<EventPage> from(long index) {
        return isResolved
                ? current.from(index)
                : lookup.onGroupOf(name, group -> select(group).from(index)).thenApply(page -> {
                    // A group that has not bootstrapped may still be replaced by a part.
                    isResolved = index > 1 || page.lastIndex() >= index;
                    return page;
                });
    }

    @Override
    public CompletionStage<Long> committedIndex() {
        return lookup.onGroupOf(name, group -> select(group).committedIndex());
    }

    @Override
    public boolean hasReplicas() {
        return current.hasReplicas();
    }

    @Override
    public EventPageSenderInfo origin() {
        return current.origin();
    }

    @Override
    public void expectHistory(int id) {
        set(source -> source.expectHistory(id));
    }

    @Override
    public void requireHistory(Supplier<Lineage> own) {
        set(source -> source.requireHistory(own));
    }

    @Override
    public void requireAllReplies() {
        set(EventPageSource::requireAllReplies);
    }

    @Override
    public void selectEntity(String entityId) {
        set(source -> source.selectEntity(entityId));
    }

    @Override
    public void expectCommitted() {
        set(EventPageSource::expectCommitted);
    }

    @Override
    public void importClassVersions() {
        set(EventPageSource::importClassVersions);
    }
}
