package org.uitto.entity;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import scala.collection.immutable.TreeSet;
import scala.collection.immutable.TreeSet$;
import scala.jdk.javaapi.StreamConverters;
import scala.math.Ordering$;

/**
 * All entities of a type, or of some of its slots: the state of the replicated actor that hosts them. Immutable; a changed one shares all but
 * a few nodes with the one before.
 */
public final class Entities implements KryoSerializable {
    static final Entities NONE = new Entities(
            Slots.empty(SliceTable.EMPTY), emptySet(), emptySet(), Slots.empty(IdTree.empty()), null, null);

    /** The characters of a page's ids, about. */
    private static final int PAGE_LENGTH = 30_000;

    private final Slots<EntityRecord> cells;

    /** The next ring of each entity that has timers. */
    private final TreeSet<NextTimer> alarms;

    /** The entities whose cell is a {@link FailedCell}. */
    private final TreeSet<String> failedIds;

    /** How far entities were imported, also those that have ended since. */
    private final Slots<ImportOffset> imports;

    /** The codec of the entities that were read from a snapshot. */
    private final @Nullable KryoCodec codec;

    /** What of the type this is; null as long as nothing has happened that says so. */
    private final @Nullable SliceRange part;

    private Entities(
            Slots<EntityRecord> cells,
            TreeSet<NextTimer> alarms,
            TreeSet<String> failedIds,
            Slots<ImportOffset> imports,
            @Nullable KryoCodec codec,
            @Nullable SliceRange part) {
        this.cells = cells;
        this.alarms = alarms;
        this.failedIds = failedIds;
        this.imports = imports;
        this.codec = codec;
        this.part = part;
    }

    private static <T extends Comparable<T>> TreeSet<T> emptySet() {
        return TreeSet$.MODULE$.empty(Ordering$.MODULE$.comparatorToOrdering(Comparator.<T>naturalOrder()));
    }

    /**
     * None, and {@code codec} can tell whether those to come are equal to others.
     *
     * @param part what of the type they will be; null if that is yet to be said. The first entity says that all are together
     */
    static Entities none(KryoCodec codec, @Nullable SliceRange part) {
        return new Entities(NONE.cells, NONE.alarms, NONE.failedIds, NONE.imports, codec, part);
    }

    /** These, of which it is now said what of the type they are. */
    Entities as(SliceRange said) {
        return new Entities(cells, alarms, failedIds, imports, codec, said);
    }

    /** What of the type this is; null as long as nothing has happened that says so. */
    @Nullable
    SliceRange part() {
        return part;
    }

    private SliceRange partOrAll() {
        return part == null ? SliceRange.ALL : part;
    }

    /** In how many groups the type is; 0 as long as nothing has happened that says so. */
    int groups() {
        return part == null ? 0 : part.groups();
    }

    /** Has these entities come into the processor's cache. Returns what {@link SliceTable#fetch} does. */
    int fetch(EntityTypeKey<?> key, List<String> ids) {
        List<SliceTable> shelves = new ArrayList<>(ids.size());
        for (String id : ids) {
            shelves.add((SliceTable) cells.slot(key.slotOf(id)));
        }
        return SliceTable.fetch(shelves, ids);
    }

    /** How many there are. */
    public int count() {
        return cells.size();
    }

    @Nullable
    EntityRecord find(int slot, String entityId) {
        return cells.find(slot, entityId);
    }

    /**
     * These with an entity, new or changed.
     *
     * @param before what was found of it
     */
    Entities with(int slot, String entityId, @Nullable EntityRecord before, EntityRecord after) {
        return with(cells.with(slot, entityId, after, before == null), entityId, before, after);
    }

    /** These without the entity, of which {@code before} was found. */
    Entities without(int slot, String entityId, @Nullable EntityRecord before) {
        return before == null ? this : with(cells.without(slot, entityId), entityId, before, null);
    }

    private Entities with(
            Slots<EntityRecord> newCells,
            String entityId,
            @Nullable EntityRecord before,
            @Nullable EntityRecord after) {
        TreeSet<String> failed = after instanceof FailedCell
                ? failedIds.incl(entityId)
                : before instanceof FailedCell ? failedIds.excl(entityId) : failedIds;
        return new Entities(newCells, alarms(entityId, before, after), failed, imports, codec, partOrAll());
    }

    int failedCount() {
        return failedIds.size();
    }

    /** Returns the ids of the first failed entities, in order. */
    List<String> failedIds(int limit) {
        return first(failedIds, limit);
    }

    private TreeSet<NextTimer> alarms(String entityId, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        TreeSet<NextTimer> changed = alarms;
        if (before instanceof TimedEntityRecord timed) {
            changed = changed.excl(NextTimer.of(timed.times(), entityId));
        }
        return after instanceof TimedEntityRecord timed ? changed.incl(NextTimer.of(timed.times(), entityId)) : changed;
    }

    /** How far entities were imported, also those that have ended since. */
    Slots<ImportOffset> imports() {
        return imports;
    }

    /** These, of which one was imported so far; null forgets that it ever was. */
    Entities withImport(int slot, String entityId, @Nullable ImportOffset mark) {
        boolean isNew = imports.find(slot, entityId) == null;
        if (mark == null && isNew) {
            return this;
        }
        Slots<ImportOffset> changed =
                mark == null ? imports.without(slot, entityId) : imports.with(slot, entityId, mark, isNew);
        return new Entities(cells, alarms, failedIds, changed, codec, partOrAll());
    }

    /** These, of which one has had an event of its own: if it was imported, that is over. */
    Entities withOwnEvent(int slot, String entityId) {
        ImportOffset mark = imports.find(slot, entityId);
        return mark == null || mark.isOver() ? this : withImport(slot, entityId, mark.over());
    }

    /** The next rings, the earliest first. */
    List<NextTimer> nextAlarms(int limit) {
        return first(alarms, limit);
    }

    private static <T> List<T> first(TreeSet<T> all, int limit) {
        List<T> next = new ArrayList<>();
        var each = all.iterator();
        while (next.size() < limit && each.hasNext()) {
            next.add(each.next());
        }
        return next;
    }

    /** Returns all alarms, the earliest first. */
    Stream<NextTimer> alarms() {
        return StreamConverters.asJavaSeqStream(alarms);
    }

    /** The entities in a slot, in the order of their ids. */
    List<Map.Entry<String, EntityRecord>> in(int slot) {
        return cells.slot(slot).inOrder();
    }

    /**
     * Some ids: fewer than {@code limit} if they are long, for a reply to another node may not be.
     *
     * @param firstSlot where to begin
     * @param after the one in that slot that they follow; empty to begin with its first
     */
    EntityPage page(int firstSlot, Optional<String> after, int limit) {
        List<String> page = new ArrayList<>();
        int length = 0;
        for (int slot = firstSlot; slot < EntityTypeKey.SLOTS; slot++) {
            for (Map.Entry<String, EntityRecord> entity : in(slot)) {
                String id = entity.getKey();
                boolean isPast = slot > firstSlot || after.isEmpty() || id.compareTo(after.get()) > 0;
                if (isPast && (page.size() == limit || length >= PAGE_LENGTH)) {
                    return new EntityPage(page, Optional.of(page.get(page.size() - 1)));
                } else if (isPast) {
                    page.add(id);
                    length += id.length();
                }
            }
        }
        return new EntityPage(page, Optional.empty());
    }

    /** Whether {@code other} has the same entities, each in an equal state. Which of them are awake does not matter. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Entities entities
                && Objects.equals(part, entities.part)
                && alarms.equals(entities.alarms)
                && imports.isLike(entities.imports, ImportOffset::equals)
                && cells.isLike(entities.cells, codec == null ? entities::isSame : this::isSame);
    }

    private boolean isSame(EntityRecord one, EntityRecord other) {
        if (one instanceof FailedCell || other instanceof FailedCell) {
            return one == other; // Its state is unknown.
        }
        return Arrays.equals(one.times(), other.times()) && codec != null && one.hasStateOf(other, codec);
    }

    @Override
    public int hashCode() {
        return count(); // The states of a million tell little more, and take long.
    }

    @Override
    public String toString() {
        return count() + " entities";
    }
}
