package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Entities;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.GroupLayout;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.store.internal.rows.Rows;
import scala.collection.immutable.TreeMap;
import scala.collection.immutable.TreeSet;
import scala.collection.immutable.TreeSet$;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.StreamConverters;
import scala.math.Ordering$;

/**
 * The state of a group that hosts entities: all entities of a type, or those in a range of its slices. An immutable,
 * persistent data structure; an update shares all but a few nodes with the previous version.
 */
public final class EntityTable extends Entities {
    public static final EntityTable NONE = new EntityTable(
            EntityMap.empty(SliceEntityRecords.EMPTY),
            emptySet(),
            emptySet(),
            EntityMap.empty(IdTrie.empty()),
            EntityTable.<String, DurableMailbox>emptyMap(),
            Rows.EMPTY,
            null,
            null,
            SplitState.NONE);

    /** The approximate maximum total length of the ids in one page. */
    private static final int MAX_PAGE_CHARS = 30_000;

    private final EntityMap<EntityRecord> records;

    /** The next timer of each entity that has timers. */
    private final TreeSet<EntityTimerDeadline> timers;

    /** The ids of the entities whose record is a {@link FailedEntityRecord}. */
    private final TreeSet<String> failedIds;

    /** The import offset of each imported entity, including those that were deleted since. */
    private final EntityMap<ImportOffset> imports;

    /** Those that are not empty, by entity id. An entity can have one before its first event. */
    private final TreeMap<String, DurableMailbox> mailboxes;

    private final Rows rows;

    /** The codec of the entities that were read from a snapshot. */
    private final @Nullable KryoCodec codec;

    /** The slices that this group hosts; null until an event has determined them. */
    private final @Nullable SliceRange range;

    private final SplitState splitState;

    private EntityTable(
            EntityMap<EntityRecord> records,
            TreeSet<EntityTimerDeadline> timers,
            TreeSet<String> failedIds,
            EntityMap<ImportOffset> imports,
            TreeMap<String, DurableMailbox> mailboxes,
            Rows rows,
            @Nullable KryoCodec codec,
            @Nullable SliceRange range,
            SplitState splitState) {
        super(records.size());
        this.records = records;
        this.timers = timers;
        this.failedIds = failedIds;
        this.imports = imports;
        this.mailboxes = mailboxes;
        this.rows = rows;
        this.codec = codec;
        this.range = range;
        this.splitState = splitState;
    }

    private static <T extends Comparable<T>> TreeSet<T> emptySet() {
        return TreeSet$.MODULE$.empty(Ordering$.MODULE$.comparatorToOrdering(Comparator.<T>naturalOrder()));
    }

    static <K extends Comparable<K>, V> TreeMap<K, V> emptyMap() {
        return new TreeMap<>(EntityTable.<K>emptySet().ordering());
    }

    /**
     * Returns an empty state that uses {@code codec} to compare entities for equality.
     *
     * @param range the slices of the group; null if not determined yet, in which case the first entity sets it to all
     *     slices
     */
    public static EntityTable none(KryoCodec codec, @Nullable SliceRange range) {
        return new EntityTable(
                NONE.records,
                NONE.timers,
                NONE.failedIds,
                NONE.imports,
                NONE.mailboxes,
                Rows.EMPTY,
                codec,
                range,
                SplitState.NONE);
    }

    /** Returns a copy with the given slice range. */
    public EntityTable withRange(SliceRange newRange) {
        return new EntityTable(records, timers, failedIds, imports, mailboxes, rows, codec, newRange, splitState);
    }

    /** Returns the slices that this group hosts; null until an event has determined them. */
    public @Nullable SliceRange range() {
        return range;
    }

    /** Returns the slices that this group hosts; all until an event has determined them. */
    public SliceRange rangeOrAll() {
        return range == null ? SliceRange.ALL : range;
    }

    public Rows rows() {
        return rows;
    }

    /** Returns a copy with the result of updates to {@link #rows}. Needs protocol version 4. */
    public EntityTable withRows(Rows next) {
        return new EntityTable(records, timers, failedIds, imports, mailboxes, next, codec, rangeOrAll(), splitState);
    }

    public SplitState splitState() {
        return splitState;
    }

    public EntityTable withSplitState(SplitState next) {
        return new EntityTable(records, timers, failedIds, imports, mailboxes, rows, codec, range, next);
    }

    /** Returns the layout of the type. Complete only in its first group. */
    public GroupLayout layout() {
        return new GroupLayout(groups(), splitState.splits());
    }

    /** Returns the entities of {@code part}, with their timers and import offsets, as the state of the group that hosts it. */
    public EntityTable only(EntityTypeKey<?> key, SliceRange part) {
        return new EntityTable(
                records.only(part),
                timers.filter(timer -> part.contains(key.sliceOf(timer.entityId()))),
                failedIds.filter(id -> part.contains(key.sliceOf(id))),
                imports.only(part),
                mailboxes.filter(entry -> part.contains(key.sliceOf(entry._1()))),
                rows.only(part.firstSlice(), part.endSlice()),
                codec,
                part,
                SplitState.NONE);
    }

    /** Returns the number of groups that the type was created with; 0 until an event has determined it. */
    public int groups() {
        return range == null ? 0 : range.groups();
    }

    /** Returns the number of entities in the slices of {@code part}. */
    public int count(SliceRange part) {
        return records.only(part).size();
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
        return with(records.with(slice, entityId, after, before == null), entityId, before, after);
    }

    /** Returns a copy without the entity whose current record is {@code before}. */
    public EntityTable without(int slice, String entityId, @Nullable EntityRecord before) {
        return before == null ? this : with(records.without(slice, entityId), entityId, before, null);
    }

    private EntityTable with(
            EntityMap<EntityRecord> newRecords,
            String entityId,
            @Nullable EntityRecord before,
            @Nullable EntityRecord after) {
        TreeSet<String> failed = after instanceof FailedEntityRecord
                ? failedIds.incl(entityId)
                : before instanceof FailedEntityRecord ? failedIds.excl(entityId) : failedIds;
        return new EntityTable(
                newRecords,
                timers(entityId, before, after),
                failed,
                imports,
                mailboxes,
                rows,
                codec,
                rangeOrAll(),
                splitState);
    }

    public int failedCount() {
        return failedIds.size();
    }

    /** Returns the ids of the first failed entities, in order. */
    public List<String> failedIds(int limit) {
        return first(failedIds, limit);
    }

    private TreeSet<EntityTimerDeadline> timers(
            String entityId, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        TreeSet<EntityTimerDeadline> changed = timers;
        if (before instanceof EntityRecordWithTimers timed) {
            changed = changed.excl(EntityTimerDeadline.of(timed.times(), entityId));
        }
        return after instanceof EntityRecordWithTimers timed
                ? changed.incl(EntityTimerDeadline.of(timed.times(), entityId))
                : changed;
    }

    /** Returns the import offset of each imported entity, including those that were deleted since. */
    public EntityMap<ImportOffset> imports() {
        return imports;
    }

    /** Returns a copy with the import offset of an entity; null removes the offset. */
    public EntityTable withImport(int slice, String entityId, @Nullable ImportOffset offset) {
        boolean isNew = imports.find(slice, entityId) == null;
        if (offset == null && isNew) {
            return this;
        }
        EntityMap<ImportOffset> changed =
                offset == null ? imports.without(slice, entityId) : imports.with(slice, entityId, offset, isNew);
        return new EntityTable(records, timers, failedIds, changed, mailboxes, rows, codec, rangeOrAll(), splitState);
    }

    /** Returns a copy in which the entity's import, if any, is closed, because it has persisted an event of its own. */
    public EntityTable withOwnEvent(int slice, String entityId) {
        ImportOffset offset = imports.find(slice, entityId);
        return offset == null || offset.isClosed() ? this : withImport(slice, entityId, offset.closed());
    }

    public DurableMailbox mailboxOf(String entityId) {
        return mailboxes.contains(entityId) ? mailboxes.apply(entityId) : DurableMailbox.EMPTY;
    }

    /** Returns the mailboxes that are not empty, sorted by entity id. */
    public Map<String, DurableMailbox> mailboxes() {
        return CollectionConverters.asJava(mailboxes);
    }

    /** Returns a copy in which {@code event} is applied to the mailbox of its entity. */
    public EntityTable withMailboxAfter(EntityEvent event) {
        String id = event.entityId();
        DurableMailbox after = mailboxOf(id).after(event);
        return after.isEmpty()
                ? new EntityTable(
                        records, timers, failedIds, imports, mailboxes.removed(id), rows, codec, range, splitState)
                : new EntityTable(
                        records,
                        timers,
                        failedIds,
                        imports,
                        mailboxes.updated(id, after),
                        rows,
                        codec,
                        rangeOrAll(),
                        splitState);
    }

    /** Returns the next {@code limit} timers, the earliest first. */
    public List<EntityTimerDeadline> nextTimers(int limit) {
        return first(timers, limit);
    }

    private static <T> List<T> first(TreeSet<T> all, int limit) {
        List<T> next = new ArrayList<>();
        var each = all.iterator();
        while (next.size() < limit && each.hasNext()) {
            next.add(each.next());
        }
        return next;
    }

    /** Returns the next timers of all entities, the earliest first. */
    public Stream<EntityTimerDeadline> timers() {
        return StreamConverters.asJavaSeqStream(timers);
    }

    /** Returns the entities of a slice, sorted by id. */
    List<Map.Entry<String, EntityRecord>> entitiesIn(int slice) {
        return records.slice(slice).sortedEntries();
    }

    /**
     * Returns a page of ids. It has fewer than {@code limit} if the ids are long, because a remote reply is limited in
     * size.
     *
     * @param firstSlice the slice to start in
     * @param endSlice the slice to stop at, exclusive
     * @param after the id in that slice to continue after; empty to start with its first
     */
    public EntityPage page(int firstSlice, int endSlice, Optional<String> after, int limit) {
        List<String> page = new ArrayList<>();
        int length = 0;
        for (int slice = firstSlice; slice < endSlice; slice++) {
            for (Map.Entry<String, EntityRecord> entity : entitiesIn(slice)) {
                String id = entity.getKey();
                boolean isPast = slice > firstSlice || after.isEmpty() || id.compareTo(after.get()) > 0;
                if (isPast && (page.size() == limit || length >= MAX_PAGE_CHARS)) {
                    return new EntityPage(page, Optional.of(page.get(page.size() - 1)));
                } else if (isPast) {
                    page.add(id);
                    length += id.length();
                }
            }
        }
        return new EntityPage(page, Optional.empty());
    }

    /** Returns whether {@code other} has the same entities with equal states, whether active or passivated. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EntityTable entities
                && Objects.equals(range, entities.range)
                && splitState.equals(entities.splitState)
                && timers.equals(entities.timers)
                && rows.equals(entities.rows)
                && mailboxes.equals(entities.mailboxes)
                && imports.isEquivalent(entities.imports, ImportOffset::equals)
                && records.isEquivalent(entities.records, codec == null ? entities::isSame : this::isSame);
    }

    private boolean isSame(EntityRecord one, EntityRecord other) {
        if (one instanceof FailedEntityRecord || other instanceof FailedEntityRecord) {
            return one == other; // Its state is unknown.
        }
        return one.sequenceNr() == other.sequenceNr()
                && Arrays.equals(one.times(), other.times())
                && codec != null
                && one.hasStateOf(other, codec);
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
        return find(slice, id);
    }
}
