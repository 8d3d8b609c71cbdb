package org.uitto.replicated.internal.behavior;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.release.ClassFacts;
import org.uitto.replicated.internal.copy.DeepCopy;
import org.uitto.replicated.internal.copy.SharingAnalysis;
import org.uitto.replicated.internal.copy.ViewOfPart;

/**
 * The fields in which the states of a group hold {@linkplain ViewOfPart views} of their collections. A deserialized state no longer shows
 * them, so those that an event creates are recorded among the {@link ClassFacts}. Not thread-safe.
 *
 * <p>In a state that is changed in place, the search after each event enters a large collection only if its elements
 * declare a collection that matches another one. Samples cover a view that has the same declaration as its collection.
 */
@SuppressWarnings("ReferenceEquality") // The list of facts is identical until they change.
final class KnownViews {
    private final Supplier<@Nullable KryoCodec> lookup;
    private final Set<ViewOfPart> all = new HashSet<>();
    private final Map<Class<?>, Integer> searchCounts = new HashMap<>();
    private Set<ViewOfPart> ofEmptyState = Set.of();
    private List<String> latestFacts = List.of();
    private @Nullable KryoCodec kryo;
    private boolean hasInspectedEmptyState;
    private long eventsUntilSearch;
    private @Nullable Object searchedState;
    private @Nullable DeepCopy searchedCopy;

    /** @param lookup returns null in a unit test without an actor system */
    KnownViews(Supplier<@Nullable KryoCodec> lookup) {
        this.lookup = lookup;
    }

    Set<ViewOfPart> all() {
        return all;
    }

    void addAll(Set<ViewOfPart> views) {
        if (!views.isEmpty()) {
            all.addAll(views);
        }
    }

    /** Adds the views that constructors and field initializers create, and those that any leader has recorded. */
    void update(Class<?> behavior, @Nullable Object empty, DeclaredType type) {
        if (type.isImmutable()) {
            return;
        } else if (!hasInspectedEmptyState && empty != null) {
            hasInspectedEmptyState = true;
            synchronized (empty) { // See ChangeDetector.unlessChanged.
                ofEmptyState = new DeepCopy(empty, type, MutableStateCopier.MAX_SAMPLE_SIZE).viewsOfParts();
            }
            all.addAll(ofEmptyState);
        }
        kryo = kryo == null ? lookup.get() : kryo;
        if (kryo != null && kryo.versions().facts().known() != latestFacts) {
            latestFacts = kryo.versions().facts().known();
            for (String fact : kryo.versions().facts().find(ClassFacts.Kind.VIEW, "")) {
                String[] parts = fact.split(" ", 2);
                ViewOfPart.ofText(parts[1], behavior.getClassLoader())
                        .filter(view ->
                                isRecorded(view) && (parts[0].equals(behavior.getName()) || declares(type, view)))
                        .ifPresent(all::add);
            }
        }
    }

    private static boolean declares(DeclaredType state, ViewOfPart view) {
        return ClassModel.reachable(
                        state.classesWithBounds().toList(),
                        type -> ClassModel.of(type).declaredClasses())
                .stream()
                .anyMatch(view.holder().field().getDeclaringClass()::isAssignableFrom);
    }

    /**
     * Records the views in the result of an event handler, and returns whether one is new.
     *
     * @param isLarge whether the state is too large to be copied after every event
     * @param isOwned whether handlers change it in place nevertheless
     */
    boolean search(Class<?> behavior, Object state, DeclaredType type, Object event, boolean isLarge, boolean isOwned) {
        if (type.isImmutable()
                || !SharingAnalysis.mayHoldView(state.getClass())
                || (isLarge
                        && !isSampled(event)
                        && (!isOwned || all.containsAll(ViewOfPart.findDeclared(state, type))))) {
            return false;
        }
        DeepCopy copy = new DeepCopy(state, type, isOwned ? Long.MAX_VALUE : MutableStateCopier.MAX_SAMPLE_SIZE);
        eventsUntilSearch = copy.size();
        boolean isReusable = !isLarge && !isOwned && copy.size() <= MutableStateCopier.MAX_SAMPLE_SIZE;
        searchedState = isReusable ? state : null;
        searchedCopy = isReusable ? copy : null;
        boolean hasNew = false;
        for (ViewOfPart view : copy.viewsOfParts()) {
            hasNew |= all.add(view);
            if (kryo != null && isRecorded(view)) {
                kryo.versions().facts().add(ClassFacts.Kind.VIEW, behavior.getName() + " " + view.toText());
            }
        }
        return hasNew;
    }

    /** Returns, once, the copy that the last search has made of {@code state}; null if there is none. A reply usually needs one next. */
    @Nullable
    DeepCopy takeCopyOf(Object state) {
        DeepCopy copy = state == searchedState ? searchedCopy : null;
        searchedState = null;
        searchedCopy = null;
        return copy;
    }

    private boolean isSampled(Object event) {
        if (searchCounts.getOrDefault(event.getClass(), 0) >= MutableStateCopier.FIRST_CALLS) {
            return --eventsUntilSearch < 0;
        }
        searchCounts.merge(event.getClass(), 1, Integer::sum);
        return true;
    }

    private boolean isRecorded(ViewOfPart view) {
        return kryo != null
                && !kryo.bindings().isUnchecked(view.holder().qualifiedName())
                && ofEmptyState.stream()
                        .noneMatch(known -> known.holder().equals(view.holder()) && known.shows(view.viewed()));
    }
}
