package org.uitto.replicated.internal.events;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;

/**
 * A range of a group's event pages, indexed by entity in an {@link EntityEventFile}. The page of an entity also has the events that belong to
 * no entity, such as the cut of a split. Blocks; not thread-safe.
 *
 * <p>The file has copies of the events, because a pointer into the journal would cost the read of a whole page for
 * each. As a cache, it needs no fsync, recovery or backup.
 */
final class EntityEventCache {
    private static final Logger LOG = LoggerFactory.getLogger(EntityEventCache.class);
    private static final String NO_ENTITY = CommandEvents.NO_ENTITY;
    private static final byte[] NO_EVENTS = {};

    private final Path directory;
    private final ValueCodec codec;
    private final ErasedEventFilter.EntityReader entities;
    private final int pageBytes;

    /** The last index of each contiguous range in the file, by its first index. There are several only if the history has gaps. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private @Nullable EntityEventFile file;
    private boolean hasFailed;

    EntityEventCache(Path directory, ValueCodec codec, ErasedEventFilter.EntityReader entities, int pageBytes) {
        this.directory = directory;
        this.codec = codec;
        this.entities = entities;
        this.pageBytes = pageBytes;
    }

    /** Returns the page of an entity that starts at {@code index}; empty if that index is not cached. */
    Optional<EventPage> find(String entityId, long index) {
        Map.Entry<Long, Long> range = ranges.floorEntry(index);
        if (file == null || range == null || range.getValue() < index) {
            return Optional.empty();
        }
        try {
            List<StoredCommand> commands = file.read(entityId, index, pageBytes);
            commands.addAll(file.read(NO_ENTITY, index, pageBytes));
            commands.removeIf(command -> command.index() > range.getValue());
            commands.sort(Comparator.comparingLong(StoredCommand::index));
            return Optional.of(EventPageCodec.filled(
                    new EventPage(index, range.getValue(), 0, ByteString.emptyByteString()),
                    commands,
                    codec,
                    pageBytes));
        } catch (IOException e) {
            onFailure(e);
            return Optional.empty();
        }
    }

    /** Returns the part of {@code page} that concerns an entity, without the file. */
    EventPage filter(String entityId, EventPage page) throws CodecException {
        return EventPageCodec.rewrite(page, codec, (_, events, end, schemas) -> {
            Map<String, byte[]> byEntity = new CommandEvents(events, end, schemas, entities, codec).byEntity();
            return byEntity.getOrDefault(entityId, byEntity.getOrDefault(NO_ENTITY, NO_EVENTS));
        });
    }

    /** Adds the reply to a request for {@code requestedIndex} if it continues the cached range. Starts over if it has older events. */
    void offer(long requestedIndex, EventPage page) throws CodecException {
        long firstIndex = Math.max(requestedIndex, page.firstIndex());
        if (hasFailed || page.lastIndex() < firstIndex) {
            return;
        }
        Map.Entry<Long, Long> before = ranges.floorEntry(firstIndex);
        if (firstIndex < lastIndex() && (before == null || before.getValue() < firstIndex)) {
            clear();
        }
        if (ranges.isEmpty() || (requestedIndex <= lastIndex() + 1 && page.lastIndex() > lastIndex())) {
            try {
                append(Math.max(firstIndex, lastIndex() + 1), page);
            } catch (IOException e) {
                onFailure(e);
            }
        }
    }

    private void append(long firstIndex, EventPage page) throws CodecException, IOException {
        TreeMap<Long, Map<String, StoredCommand>> commands = new TreeMap<>(); // Joined pages may overlap.
        EventPageCodec.read(page, codec, (index, timeMillis, events, end, schemas) -> {
            Map<String, StoredCommand> byEntity = new HashMap<>();
            new CommandEvents(events, end, schemas, entities, codec)
                    .byEntity()
                    .forEach((entity, own) -> byEntity.put(
                            entity, new StoredCommand(index, timeMillis, schemas, ByteString.fromArrayUnsafe(own))));
            commands.put(index, byEntity);
        });
        if (file == null) {
            file = new EntityEventFile(directory);
        }
        for (Map<String, StoredCommand> byEntity : commands.tailMap(firstIndex).values()) {
            for (Map.Entry<String, StoredCommand> command : byEntity.entrySet()) {
                file.add(command.getKey(), command.getValue());
            }
        }
        ranges.put(ranges.isEmpty() || firstIndex > lastIndex() + 1 ? firstIndex : ranges.lastKey(), page.lastIndex());
    }

    private long lastIndex() {
        return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
    }

    private void onFailure(IOException cause) {
        LOG.warn(
                "Cannot index events by entity in {}: {}. Queries by id and rebuilds scan the whole group for each entity."
                        + " Set uitto.events.index-directory to a writable directory with free space, and restart this node.",
                directory,
                cause.toString());
        hasFailed = true;
        clear();
    }

    /** Deletes the file. */
    void clear() {
        ranges.clear();
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.warn("Failed to delete an index of events in {}", directory, e);
        }
        file = null;
    }
}
