package org.uitto.kryo.internal;

import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of a value whose class has not yet been checked at its site. A site is a field, the elements, keys or values of
 * the collections in a field, or the outermost position. Once a class is checked, a scan allocates little, and skips whatever the
 * declarations prove to hold nothing new. Not thread-safe.
 */
public final class RoundTripCandidateFinder {
    /** The number of objects of a class that are checked at each site. Empty collections and default values do not count. */
    private static final int CHECKS_PER_CLASS = 4;

    /** Collections that are nested deeper than this in one field share their sites. */
    private static final int MAX_NESTING = 3;

    /** A scan does not see the last levels of a value, which are known to be flat. */
    private static final int DEPTH_MARGIN = 8;

    /** The scan is recursive, whatever the depth limit of the serializer. */
    private static final int MAX_DEPTH = 512;

    private static final Set<Class<?>> SCALARS =
            Set.of(String.class, Integer.class, Long.class, Boolean.class, Double.class, BigDecimal.class, UUID.class);

    private final Predicate<Class<?>> isOpaque;
    private final Predicate<Class<?>> isWatched;
    private final int maxDepth;
    private final Site root = new Site(DeclaredType.UNKNOWN, 0);
    private final Map<Class<?>, FieldSite[]> fieldSites = new HashMap<>();
    private final List<Entry> pending = new ArrayList<>();
    private int allowance;
    private boolean isTooDeep;
    private boolean hasWatchedClass;

    /**
     * Creates a tracker that has checked nothing.
     *
     * @param isOpaque whether a class has a hand-written serializer, so that its fields are not what is serialized
     * @param isWatched selects the classes for {@link #hasWatchedClass()}
     * @param maxDepth the depth limit of the serializer
     */
    public RoundTripCandidateFinder(Predicate<Class<?>> isOpaque, Predicate<Class<?>> isWatched, int maxDepth) {
        this.isWatched = isWatched;
        this.isOpaque = isOpaque;
        this.maxDepth = Math.min(maxDepth, MAX_DEPTH) - DEPTH_MARGIN;
    }

    private record FieldSite(FieldModel field, Site site, boolean isSkipped) {}

    private static final class Site {
        final DeclaredType declared;
        final int nesting;
        final Map<Class<?>, Entry> entries = new HashMap<>(2);

        @Nullable
        Entry latest;

        Site(DeclaredType declared, int nesting) {
            this.declared = declared;
            this.nesting = nesting;
        }

        boolean isChecked() {
            return latest != null && latest.remainingChecks == 0;
        }

        /** Returns whether the flat class of this site is checked, and so are those of its fields, which may have been null so far. */
        boolean isCheckedWithFields() {
            Entry entry = latest;
            return entry != null
                    && isChecked()
                    && Arrays.stream(entry.fields).allMatch(field -> field.site.isChecked());
        }
    }

    /** A class at a site. */
    private static final class Entry {
        final Class<?> type;
        final FieldSite[] fields;

        /** For a container the sites of its comparator, its elements or keys, and its values; otherwise empty. */
        final Site[] parts;

        /** Whether its objects hold nothing that could be new once the class is checked. */
        final boolean isFlat;

        /** Whether all items of a container have the same classes, unless they or their fields are null. */
        final boolean hasFlatItems;

        /** Whether the class, or that of the flat items which a scan skips, is watched. */
        boolean isWatched;

        /** Whether only its elements are serialized although it has fields, so that each of its objects needs a check. */
        final boolean losesFields;

        int remainingChecks = CHECKS_PER_CLASS;

        private boolean areItemsChecked;

        /** The object that the next check covers. */
        @Nullable
        Object sample;

        Entry(Class<?> type, FieldSite[] fields, Site[] parts, boolean isFlat, boolean hasFlatItems) {
            this.type = type;
            this.fields = fields;
            this.parts = parts;
            this.isFlat = isFlat;
            this.hasFlatItems = hasFlatItems;
            this.losesFields = fields.length > 0 && RoundTripComparisonRules.hasFieldsBesideElements(type);
        }

        /** Returns whether the class is checked, and no item of it can be new. */
        boolean isComplete() {
            if (hasFlatItems && remainingChecks == 0 && !areItemsChecked) {
                areItemsChecked = parts[1].isCheckedWithFields() && parts[2].isCheckedWithFields();
            }
            return areItemsChecked || (remainingChecks == 0 && parts.length == 0);
        }
    }

    /**
     * Scans a value. If {@link #isDue()} afterwards, the caller checks it and calls {@link #finish}.
     *
     * @param maxElements the number of elements of collections after which the remaining ones are skipped
     * @return the number of elements that were visited
     */
    public int scan(Object value, int maxElements) {
        allowance = maxElements;
        visit(root, value, value, 0);
        return maxElements - allowance;
    }

    /** Returns whether the scanned value needs a check. */
    public boolean isDue() {
        return isTooDeep || !pending.isEmpty();
    }

    /** Returns whether the scanned value is cyclic, or nested about as deep as the serializer allows. */
    public boolean isTooDeep() {
        return isTooDeep;
    }

    /** Returns whether the scanned value has an object of a watched class, checked or not. */
    public boolean hasWatchedClass() {
        return hasWatchedClass;
    }

    /** Returns the parts of the scanned value that need a check, innermost first. */
    public List<Object> dueParts() {
        return pending.stream().map(entry -> entry.sample).toList();
    }

    /** Ends the check of the scanned value. Its classes count as checked once more only if it passed. */
    public void finish(boolean hasPassed) {
        for (Entry entry : pending) {
            entry.sample = null;
            if (hasPassed && entry.remainingChecks > 0) {
                entry.remainingChecks--;
            }
        }
        pending.clear();
        isTooDeep = false;
        hasWatchedClass = false;
    }

    /** @param holder the object to check in place of {@code value} */
    private void visit(Site site, @Nullable Object value, Object holder, int depth) {
        if (value == null || isTooDeep) {
            return;
        }
        Entry entry = entryOf(site, value);
        hasWatchedClass |= entry.isWatched;
        if (entry.isComplete() && (entry.isFlat || hasNaturalOrder(value))) {
            return;
        } else if (depth > maxDepth) {
            isTooDeep = true;
            return;
        }
        int pendingBefore = pending.size();
        for (FieldSite field : entry.fields) {
            visitField(field, value, depth + 1);
        }
        if (entry.losesFields) {
            add(entry, holder);
        }
        boolean isEmpty = entry.parts.length > 0 && !visitContents(entry, value, depth + 1);
        // A container is checked again with a new class of keys. An empty one is checked only at first.
        if (isEmpty
                ? entry.remainingChecks == CHECKS_PER_CLASS
                : entry.remainingChecks > 0 || (entry.parts.length > 0 && pending.size() > pendingBefore)) {
            add(entry, holder);
        }
    }

    /** Returns whether it is a plain sorted collection without a comparator, which is all that could be new in one with flat items. */
    private static boolean hasNaturalOrder(Object value) {
        return value.getClass() == TreeMap.class
                ? ((TreeMap<?, ?>) value).comparator() == null
                : value.getClass() == TreeSet.class && ((TreeSet<?>) value).comparator() == null;
    }

    private void visitField(FieldSite field, Object owner, int depth) {
        Object value = field.field().read(owner);
        if (value == null) {
            return;
        } else if (!field.isSkipped()) {
            visit(field.site(), value, value, depth);
            return;
        }
        Entry entry = entryOf(field.site(), value);
        if (entry.remainingChecks > 0 && !isDefault(value)) {
            add(entry, owner);
        }
    }

    /** Returns whether there are any items. */
    private boolean visitContents(Entry entry, Object value, int depth) {
        CollectionContents contents = CollectionContents.of(value);
        if (contents == null) {
            return false;
        }
        visit(entry.parts[0], contents.comparator(), value, depth);
        boolean hasItems = false;
        for (Object item : contents.items()) {
            if (hasItems && allowance <= 0) {
                break;
            }
            hasItems = true;
            allowance--;
            Object key = contents.keyOf(item);
            visit(entry.parts[1], key, key == null ? value : key, depth);
            Object mapped = contents.isMap() ? ((Map.Entry<?, ?>) item).getValue() : null;
            visit(entry.parts[2], mapped, mapped == null ? value : mapped, depth);
            if (entry.areItemsChecked) {
                break;
            }
        }
        return hasItems;
    }

    private void add(Entry entry, Object sample) {
        if (entry.sample == null) {
            entry.sample = sample;
            pending.add(entry);
        }
    }

    private static boolean isDefault(Object value) {
        CollectionContents contents = CollectionContents.of(value);
        return contents != null
                ? !contents.items().iterator().hasNext()
                : value.equals(false) || (value instanceof Number number && number.doubleValue() == 0);
    }

    private Entry entryOf(Site site, Object value) {
        Entry entry = site.latest;
        if (entry == null || entry.type != value.getClass()) {
            entry = site.entries.computeIfAbsent(value.getClass(), type -> {
                Entry added = newEntry(site, value);
                added.isWatched = isWatched.test(type)
                        || Arrays.stream(added.parts).anyMatch(part -> isWatched.test(part.declared.raw()));
                return added;
            });
            site.latest = entry;
        }
        return entry;
    }

    private Entry newEntry(Site site, Object value) {
        Class<?> type = value.getClass();
        CollectionContents contents = CollectionContents.of(value);
        boolean isInternal = ValueDiff.pathOf(value) != null
                || value instanceof Enum
                || ThirdPartyCollectionType.of(type) != null
                || isOpaque.test(type);
        FieldSite[] fields = isInternal
                ? new FieldSite[0]
                : fieldSites.computeIfAbsent(type, _ -> fieldSitesOf(type, contents != null));
        if (contents == null) {
            return new Entry(type, fields, new Site[0], fields.length == 0, false);
        }
        List<DeclaredType> arguments = contents.isMap()
                ? List.of(site.declared.argument(0, 2), site.declared.argument(1, 2))
                : List.of(site.declared.argument(0, 1));
        Site keys = partOf(site, arguments.get(0));
        Site[] parts = {
            partOf(site, DeclaredType.UNKNOWN), keys, contents.isMap() ? partOf(site, arguments.get(1)) : keys
        };
        boolean isSorted = contents.comparator() != null
                || value instanceof SortedMap
                || value instanceof SortedSet
                || value instanceof Queue;
        boolean hasFlatItems = arguments.stream().allMatch(RoundTripCandidateFinder::isFlat);
        return new Entry(type, fields, parts, hasFlatItems && !isSorted && fields.length == 0, hasFlatItems);
    }

    private static Site partOf(Site site, DeclaredType declared) {
        return site.nesting == MAX_NESTING
                ? site
                : new Site(site.nesting + 1 == MAX_NESTING ? DeclaredType.UNKNOWN : declared, site.nesting + 1);
    }

    private static FieldSite[] fieldSitesOf(Class<?> type, boolean isContainer) {
        List<FieldSite> sites = new ArrayList<>();
        for (FieldModel field : ClassModel.of(type).fields()) {
            boolean isSkipped =
                    isContainer || !field.isSerialized() || (isScalar(field.type()) && field.isIgnoredByJackson());
            if (isSkipped || !isScalar(field.type())) {
                sites.add(new FieldSite(field, new Site(field.declaredType(), 0), isSkipped));
            }
        }
        return sites.toArray(FieldSite[]::new);
    }

    /** Returns whether the type is primitive, or a number, text or boolean that always survives serialization. */
    public static boolean isScalar(Class<?> type) {
        return type.isPrimitive() || SCALARS.contains(type);
    }

    /** Returns whether all values of the type have one class, and the same is true of their fields. */
    private static boolean isFlat(DeclaredType declared) {
        Class<?> type = declared.raw();
        return declared.arguments().isEmpty()
                && (isSingleClass(type)
                        || (Modifier.isFinal(type.getModifiers())
                                && !ClassModel.isJdk(type)
                                && !type.isArray()
                                && ClassModel.jdkBase(type).getPackageName().equals("java.lang")
                                && ClassModel.of(type).fields().stream()
                                        .allMatch(field -> field.isSerialized() && isSingleClass(field.type()))));
    }

    private static boolean isSingleClass(Class<?> type) {
        return isScalar(type)
                || type.isEnum()
                || (type.getPackageName().equals("java.time") && Modifier.isFinal(type.getModifiers()));
    }
}
