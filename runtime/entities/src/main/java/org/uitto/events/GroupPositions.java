package org.uitto.events;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.uitto.entity.EntityEvent.SlicesMoved;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;

/**
 * The position of a stream in each group that owns or has owned one of its slices. A group's <i>place</i> is its index in
 * {@link GroupLayout#everOwned}, which later splits do not change. Not thread-safe.
 *
 * <p>A group that a split has created is <i>waiting</i> until the stream has passed the cut in its parent. Its position is then 0, or omitted at the
 * end of the list, so an offset does not depend on which splits its reader knew. A parent is <i>finished</i> once the stream has passed the cut
 * that moved the last of the stream's slices out of it.
 */
final class GroupPositions {
    /** The position at which a new group is entered. Its first entry holds no event, and is compacted early. */
    static final EventOffset FIRST_ENTRY = new EventOffset(1, 0);

    /** The part that marks a waiting group which is to be entered after the position's index. */
    private static final int WAITING_PART = 999_999_999;

    /** Exceeds any log index. With 1,023 nested splits, its multiples still have the 18 digits that an offset allows. */
    private static final long INDEXES_PER_GENERATION = 100_000_000_000_000L;

    private final int minSlice;
    private final int maxSlice;
    private final List<EventOffset> positions;
    private List<Integer> numbers = List.of();

    /** The splits that created the groups after the initial ones, by place. */
    private List<Split> splits = List.of();

    /** Creates the positions before the first event. */
    GroupPositions(GroupLayout layout, int minSlice, int maxSlice) {
        this.minSlice = minSlice;
        this.maxSlice = maxSlice;
        update(layout);
        this.positions = new ArrayList<>(Collections.nCopies(initialCount(), EventOffset.NONE));
    }

    /** Creates a copy. */
    GroupPositions(GroupPositions other) {
        this.minSlice = other.minSlice;
        this.maxSlice = other.maxSlice;
        this.positions = new ArrayList<>(other.positions);
        this.numbers = other.numbers;
        this.splits = other.splits;
    }

    /** Adds the groups of {@code layout}, unless it is older than the known one. */
    void update(GroupLayout layout) {
        List<Integer> owners = layout.everOwned(minSlice, maxSlice);
        if (owners.size() >= numbers.size()) {
            numbers = owners;
            splits = owners.stream()
                    .filter(number -> number >= layout.initialGroups())
                    .map(number -> layout.splits().get(number - layout.initialGroups()))
                    .toList();
        }
    }

    /** Returns the number of groups that own or have owned one of the slices. */
    int size() {
        return numbers.size();
    }

    /** Returns the number of groups that no split has created. They have the first places. */
    int initialCount() {
        return numbers.size() - splits.size();
    }

    /** Returns the number of groups that no move has created. A move adds a position, but ends the growth of another. */
    int countWithoutMoves() {
        return size() - (int) splits.stream().filter(Split::isMove).count();
    }

    int numberAt(int place) {
        return numbers.get(place);
    }

    boolean contains(int number) {
        return numbers.contains(number);
    }

    boolean isAffectedBy(SlicesMoved cut) {
        return cut.firstSlice() <= maxSlice && cut.endSlice() > minSlice;
    }

    private Split splitAt(int place) {
        return splits.get(place - initialCount());
    }

    /** Returns the places of the groups that were split off from the one at {@code place}, in the order of their cuts. */
    private IntStream childrenOf(int place) {
        return IntStream.range(Math.max(place + 1, initialCount()), size())
                .filter(child -> splitAt(child).parent() == numberAt(place));
    }

    private EventOffset storedAt(int place) {
        return place < positions.size() ? positions.get(place) : EventOffset.NONE;
    }

    /** Returns the offset after which the group is read, now or when it is entered. */
    EventOffset at(int place) {
        EventOffset stored = storedAt(place);
        if (!isWaiting(place)) {
            return stored;
        }
        return stored.index() == 0 ? FIRST_ENTRY : new EventOffset(stored.index(), 0, stored.history());
    }

    void set(int place, EventOffset position) {
        while (positions.size() <= place) {
            positions.add(EventOffset.NONE);
        }
        positions.set(place, position);
    }

    boolean isWaiting(int place) {
        EventOffset stored = storedAt(place);
        return place >= initialCount() && (stored.index() == 0 || stored.part() == WAITING_PART);
    }

    /** A parent keeps the slices below a cut. */
    boolean isFinished(int place) {
        return childrenOf(place).anyMatch(child -> splitAt(child).firstSlice() <= minSlice && !isWaiting(child));
    }

    /** Returns the splits of the group at {@code place} whose cuts have not been passed. */
    List<Split> cutsAhead(int place) {
        return childrenOf(place).filter(this::isWaiting).mapToObj(this::splitAt).toList();
    }

    /**
     * Records that the group at {@code place} was read beyond its cuts, up to that for group {@code lastNumber}.
     *
     * @return the places of the groups that are no longer waiting
     */
    List<Integer> passCuts(int place, int lastNumber) {
        List<Integer> entered = childrenOf(place)
                .filter(child -> numberAt(child) <= lastNumber && isWaiting(child))
                .boxed()
                .toList();
        entered.forEach(child -> set(child, at(child)));
        return entered;
    }

    /**
     * Returns the amount that is added to a group's log indexes in {@link EventOffset#index}. The log of a new group starts at
     * index 1, but consumers rely on an index that increases for each entity.
     */
    long indexBase(int place) {
        return place < initialCount()
                ? 0
                : INDEXES_PER_GENERATION
                        + indexBase(numbers.indexOf(splitAt(place).parent()));
    }

    /** Returns the offset with all positions, of which the one at {@code place} is the latest. */
    EventOffset offset(int place, long indexBase) {
        EventOffset latest = positions.get(place);
        return positions.size() == 1 ? latest : new EventOffset(indexBase + latest.index(), latest.part(), positions);
    }

    /** Returns the offset at which to resume after an error, with another position in one group. A waiting group keeps waiting. */
    EventOffset offsetWith(int place, EventOffset position) {
        GroupPositions changed = new GroupPositions(this);
        changed.set(
                place,
                isWaiting(place) ? new EventOffset(position.index(), WAITING_PART, position.history()) : position);
        if (position.compareTo(at(place)) < 0) { // The new position may precede a cut, or the cut may no longer exist.
            childrenOf(place)
                    .filter(child -> storedAt(child).equals(FIRST_ENTRY))
                    .forEach(child -> changed.set(child, EventOffset.NONE));
        }
        return changed.positions.size() == 1
                ? position
                : new EventOffset(indexBase(place) + position.index(), position.part(), changed.positions);
    }
}
