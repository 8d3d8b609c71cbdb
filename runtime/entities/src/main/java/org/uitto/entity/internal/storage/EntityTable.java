package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Entities;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.idempotency.KeyRows;
import org.uitto.replicated.internal.machine.StoredValues;
import org.uitto.store.internal.rows.Rows;
import org.uitto.store.internal.rows.StoredRows;
import scala.Tuple2;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The state of a group that hosts entities: all entities of a type, or those in a range of its slices. An immutable,
 * persistent data structure; an update shares all but a few nodes with the previous version.
 */
public final class EntityTable extends Entities implements StoredValues {
    public static final EntityTable NONE = new EntityTable(
            HeapRecords.EMPTY,
            SortedCollections.<String, DurableMailbox>emptyMap(),
            Rows.EMPTY,
            null,
            null,
            SplitState.NONE,
            null);

    private final EntityRecords records;

    /** Those that are not empty, by entity id. An entity can have one before its first event. */
    private final TreeMap<String, DurableMailbox> mailboxes;

    private final Rows rows;

    /** The codec of the entities that were read from a snapshot. */
    private final @Nullable KryoCodec codec;

    /** The slices that this group hosts; null until an event has determined them. */
    private final @Nullable SliceRange range;

    private final SplitState splitState;

    /** Null unless this is a state of a replica. Not stored or compared. */
    private final @Nullable RecordChange lastChange;

    private EntityTable(
            EntityRecords records,
            TreeMap<String, DurableMailbox> mailboxes,
            Rows rows,
            @Nullable KryoCodec codec,
            @Nullable SliceRange range,
            SplitState splitState,
            @Nullable RecordChange lastChange) {
        super(records.count());
        this.records = records;

        this.mailboxes = mailboxes;
        this.rows = rows;
        this.codec = codec;
        this.range = range;
        this.splitState = splitState;
        this.lastChange = lastChange;
    }

    /**
     * Returns an empty state that uses {@code codec} to compare entities for equality.
     *
     * @param range the slices of the group; null if not determined yet, in which case the first entity sets it to all
     *     slices
     */
    public static EntityTable none(KryoCodec codec, @Nullable SliceRange range) {
        return new EntityTable(NONE.records, NONE.mailboxes, Rows.EMPTY, codec, range, SplitState.NONE, null);
    }

    /** Returns a copy with the given slice range. */
    public EntityTable withRange(SliceRange newRange) {
        return new EntityTable(records, mailboxes, rows, codec, newRange, splitState, lastChange);
    }

    /** Returns the slices that this group hosts; null until an event has determined them. */
    public @Nullable SliceRange range() {
        return range;
    }

    /** Returns the slices that this group hosts; all until an event has determined them. */
    public SliceRange rangeOrAll() {
        return range == null ? SliceRange.ALL : range;
    }

    @Override
    public Stream<StoredValue> stashedCommands() {
        return mailboxes().values().stream().flatMap(mailbox -> mailbox.commands().values().stream());
    }

    @Override
    public Rows rows() {
        return rows;
    }

    @Override
    public EntityTable withRows(Rows next) {
        return new EntityTable(records, mailboxes, next, codec, rangeOrAll(), splitState, lastChange);
    }

    public SplitState splitState() {
        return splitState;
    }

    public EntityTable withSplitState(SplitState next) {
        return new EntityTable(records, mailboxes, rows, codec, range, next, lastChange);
    }

    /** Returns whether this is the new group of a move, and still lacks some of the data. It serves nothing until then. */
    public boolean isFilling() {
        return splitState.copy() != null && !splitState.copy().isComplete();
    }

    /** Returns whether a move has taken the entities from this group, or has yet to complete them. */
    public boolean isOutOfService() {
        return isFilling() || rangeOrAll().isEmpty();
    }

    /** Returns a copy with an entity that this group has never had, and therefore need not load. */
    EntityTable withCopied(int slice, String id, @Nullable EntityRecord record, @Nullable ImportOffset offset) {
        if (isOnDisk()) {
            return with(disk().with(slice, id, null, new StoredEntity(record, offset, 0)), changeOf(id, null, record));
        }
        return (record == null ? this : with(slice, id, null, record)).withImport(slice, id, offset);
    }

    /** Returns the layout of the type. Complete only in its first group. */
    public GroupLayout layout() {
        return new GroupLayout(groups(), splitState.splits());
    }

    /** Returns the entities of {@code part}, with their timers and import offsets, as the state of the group that hosts it. */
    public EntityTable only(EntityTypeKey<?> key, SliceRange part) {
        if (!isOnDisk() && (part.isWhole() || part.isEmpty())) {
            // A move must not stop its log for a pass over all timers and rows.
            EntityTable kept = part.isWhole() ? this : NONE;
            return new EntityTable(kept.records, kept.mailboxes, kept.rows, codec, part, SplitState.NONE, lastChange);
        }
        return new EntityTable(
                records.only(key, part),
                mailboxes.filter(entry -> part.contains(key.sliceOf(entry._1()))),
                rows.only(part.firstSlice(), part.endSlice()),
                codec,
                part,
                SplitState.NONE,
                lastChange);
    }

    /** Returns the number of groups that the type was created with; 0 until an event has determined it. */
    public int groups() {
        return range == null ? 0 : range.groups();
    }

    /** Returns the number of entities in the slices of {@code part}. */
    public int count(SliceRange part) {
        return records.count(part);
    }

    public @Nullable EntityRecord find(int slice, String entityId) {
        return records.find(slice, entityId);
    }

    /**
     * Returns a copy with an added or updated entity.
     *
     * @param before its current record; null if it is new
     */
    public EntityTable with(int slice, String entityId, @Nullable EntityRecord before, EntityRecord after) {
        return with(records.with(slice, entityId, before, after), changeOf(entityId, before, after));
    }

    /** Returns a copy without the entity whose current record is {@code before}. */
    public EntityTable without(int slice, String entityId, @Nullable EntityRecord before) {
        return before == null
                ? this
                : with(records.with(slice, entityId, before, null), changeOf(entityId, before, null));
    }

    private @Nullable RecordChange changeOf(
            String entityId, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        return lastChange == null ? null : new RecordChange(lastChange, entityId, before, after);
    }

    /** Like {@link #chain}, but null for a type without views. */
    @Nullable
    public RecordChange lastChange() {
        return lastChange != null && lastChange.reader.hasViews() ? lastChange : null;
    }

    /** Returns the latest link of the changes; null unless this is a state of a replica. */
    public @Nullable RecordChange chain() {
        return lastChange;
    }

    /** Returns the same state as the start of another chain of changes, or of none. */
    public EntityTable trackedFrom(@Nullable RecordChange start) {
        return new EntityTable(records, mailboxes, rows, codec, range, splitState, start);
    }

    private EntityTable with(EntityRecords changed, @Nullable RecordChange change) {
        return new EntityTable(changed, mailboxes, rows, codec, rangeOrAll(), splitState, change);
    }

    /** Returns the same state in another representation. */
    EntityTable with(EntityRecords sameRecords, Rows sameRows) {
        return new EntityTable(sameRecords, mailboxes, sameRows, codec, range, splitState, lastChange);
    }

    public boolean isOnDisk() {
        return records instanceof DiskRecords;
    }

    /** Returns whether an entity can be read without blocking. That of the current command or event always can. */
    public boolean isLoaded(String entityId) {
        return !isOnDisk() || disk().store().loaded.isLoaded(this, entityId);
    }

    HeapRecords heap() {
        return (HeapRecords) records;
    }

    public DiskRecords disk() {
        return (DiskRecords) records;
    }

    EntityTable storedIn(DiskRecords stored) {
        return with(
                stored,
                rows.storedIn(StoredRows.of(
                        stored.store(), rangeOrAll().firstSlice(), rangeOrAll().endSlice())));
    }

    EntityTable withoutStored() {
        return with(HeapRecords.EMPTY, rows.withoutStored()).trackedFrom(null);
    }

    EntityTable trimmed(ChangeWriter.Write write) {
        return with(disk().trimmed(write), rows.storedIn(rows.stored().trimmed(write.number())));
    }

    /** Returns this state on the heap. Blocks, and needs the committed state between two steps of a simulation. */
    public EntityTable onHeap() {
        return isOnDisk() ? HeapCopier.copyOf(this, () -> {}) : this;
    }

    /** Returns this table, and its handover if it has one. */
    List<EntityTable> parts() {
        return splitState.handover() == null ? List.of(this) : List.of(this, splitState.handover());
    }

    EntityTable mapParts(UnaryOperator<EntityTable> convert) {
        EntityTable handover = splitState.handover();
        return convert.apply(
                handover == null ? this : withSplitState(splitState.withHandover(convert.apply(handover))));
    }

    /** Returns a copy whose next purge removes the earlier states and idempotency keys of an entity from the files. */
    public EntityTable purging(int slice, String entityId) {
        return isOnDisk()
                ? with(
                        records,
                        UniqueRows.purging(rows, entityId)
                                .purging(EntityKeys.of(EntityKeys.ENTITY, slice, entityId))
                                .purging(KeyRows.prefixOf(slice, entityId)))
                : this;
    }

    public int failedCount() {
        return records.failedCount();
    }

    /** Returns the failures of entities, sorted by id; on disk, only some. */
    public Map<String, Failure> failures() {
        return CollectionConverters.asJava(records.failures());
    }

    /** Returns the import offset of an entity, even if that was deleted since; null if it was never imported. */
    public @Nullable ImportOffset importOf(int slice, String entityId) {
        return records.importOf(slice, entityId);
    }

    /** Returns a copy with the import offset of an entity; null removes the offset. */
    public EntityTable withImport(int slice, String entityId, @Nullable ImportOffset offset) {
        return offset == null && importOf(slice, entityId) == null
                ? this
                : with(records.withImport(slice, entityId, offset), lastChange);
    }

    /** Returns a copy in which the entity's import, if any, is closed, because it has persisted an event of its own. */
    public EntityTable withOwnEvent(int slice, String entityId) {
        ImportOffset offset = importOf(slice, entityId);
        return offset == null || offset.isClosed() ? this : withImport(slice, entityId, offset.closed());
    }

    public DurableMailbox mailboxOf(String entityId) {
        return mailboxes.contains(entityId) ? mailboxes.apply(entityId) : DurableMailbox.EMPTY;
    }

    /** Returns the mailboxes that are not empty, sorted by entity id. */
    public Map<String, DurableMailbox> mailboxes() {
        return CollectionConverters.asJava(mailboxes);
    }

    Iterator<Tuple2<String, DurableMailbox>> mailboxesFrom(String firstId) {
        return CollectionConverters.asJava(mailboxes.iteratorFrom(firstId));
    }

    /** Returns a copy in which {@code event} is applied to the mailbox of its entity. */
    public EntityTable withMailboxAfter(EntityEvent event) {
        String id = event.entityId();
        DurableMailbox after = mailboxOf(id).after(event);
        return after.isEmpty()
                ? new EntityTable(records, mailboxes.removed(id), rows, codec, range, splitState, lastChange)
                : new EntityTable(
                        records, mailboxes.updated(id, after), rows, codec, rangeOrAll(), splitState, lastChange);
    }

    /** Returns the next {@code limit} timers, the earliest first; on disk, fewer while further ones are being loaded. */
    public List<EntityTimerDeadline> nextTimers(int limit) {
        List<EntityTimerDeadline> next = new ArrayList<>();
        var each = records.timers().known().iterator();
        while (next.size() < limit && each.hasNext()) {
            next.add(each.next());
        }
        return next;
    }

    /** Returns the next timers of all entities. An element is empty while further ones are being loaded. */
    public Iterator<Optional<EntityTimerDeadline>> timers() {
        return isOnDisk()
                ? new StoredTimers(disk())
                : CollectionConverters.asJava(
                        records.timers().known().iterator().map(Optional::of));
    }

    /** Returns the entities of a slice, sorted by id. */
    public List<Map.Entry<String, EntityRecord>> entitiesIn(int slice) {
        return heap().records().slice(slice).sortedEntries();
    }

    public EntityPage page(PageQuery query) {
        return records.page(query);
    }

    /** Returns whether {@code other} has the same entities with equal states, whether active or passivated. One on disk equals only itself. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EntityTable entities
                && Objects.equals(range, entities.range)
                && splitState.equals(entities.splitState)
                && rows.equals(entities.rows)
                && mailboxes.equals(entities.mailboxes)
                && ((records instanceof HeapRecords own && entities.records instanceof HeapRecords theirs)
                        ? own.isEquivalent(theirs, codec == null ? entities.codec : codec)
                        : this == other);
    }

    @Override
    public int hashCode() {
        return count(); // Hashing a million states would be slow and gain little.
    }

    /**
     * Returns the record of an entity, or null if it does not exist.
     *
     * @throws IllegalArgumentException if the entity's slice belongs to another group
     * @throws SlicesMovedException instead, if a split may have moved it
     */
    public @Nullable EntityRecord findOwned(EntityTypeKey<?> key, String id) {
        int slice = key.sliceOf(id);
        requireOwned(key, slice, id);
        return find(slice, id);
    }

    /** Throws like {@link #findOwned}, but does not read the entity. */
    public void requireOwned(EntityTypeKey<?> key, int slice, String id) {
        SliceRange owned = range();
        if (owned != null && !owned.contains(slice)) {
            if (!owned.isInitial()) {
                throw owned.moved(key);
            }
            throw new IllegalArgumentException(
                    "Entity \"" + id + "\" of " + key.name() + " was addressed in the wrong group: it belongs to "
                            + SliceRange.of(slice, owned.groups()).groupOf(key) + ", not to " + owned.groupOf(key)
                            + ", which hosts only " + owned + " (the type has " + owned.groups()
                            + " groups). Use ClusterSharding.entityRefFor, which routes to the right group.");
        }
    }
}
