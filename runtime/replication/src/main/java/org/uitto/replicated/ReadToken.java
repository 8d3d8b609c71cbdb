package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.log.Lineage;

/**
 * A position in a replicated actor's log that can be passed to other nodes and processes. A read
 * {@link Consistency#after after} the token reflects every write that was acknowledged before the token was obtained
 * from {@code org.uitto.Raft.token}.
 *
 * @param index an index in the actor's log; at least 0
 * @param others the indexes of the other groups that the token covers, such as all groups that host one entity type
 * @param histories the id of the {@linkplain Lineage history} that each index belongs to, in the same order; empty if
 *     none is known. A read fails if a restore or a recovery has cut that history before the index. Not part of
 *     {@link #equals}
 */
public record ReadToken(long index, List<Long> others, List<Integer> histories)
        implements NoSerializationVerificationNeeded {
    private static final String SEPARATOR = "/";

    /** Marks a history id in the text form, which Uitto 0.2 reads as the index of a further actor and ignores. */
    private static final String HISTORY_PREFIX = "0";

    public ReadToken {
        others = others == null ? List.of() : List.copyOf(others); // Null in a token written by 0.1.
        histories = histories == null || histories.stream().allMatch(id -> id == Lineage.NO_ID)
                ? List.of()
                : List.copyOf(histories);
        if (index < 0 || others.stream().anyMatch(other -> other < 0)) {
            throw new IllegalArgumentException(
                    "Invalid read token " + text(index, others, histories) + ": a log index must not be negative");
        } else if (!histories.isEmpty() && histories.size() != 1 + others.size()) {
            throw new IllegalArgumentException("Invalid read token " + text(index, others, histories)
                    + ": it must have one history id for each log index");
        }
        histories.forEach(Lineage::requireId);
    }

    /** Creates a token that names no history. */
    public ReadToken(long index, List<Long> others) {
        this(index, others, List.of());
    }

    /** Creates a token for one replicated actor. */
    public ReadToken(long index) {
        this(index, List.of());
    }

    /** Combines the tokens of several replicated actors, in the given order. */
    public static ReadToken ofAll(List<ReadToken> tokens) {
        return new ReadToken(
                tokens.getFirst().index(),
                tokens.stream().skip(1).map(ReadToken::index).toList(),
                tokens.stream().map(ReadToken::history).toList());
    }

    /** Returns the id of the history that {@link #index()} belongs to, or {@link Lineage#NO_ID}. */
    public int history() {
        return histories.isEmpty() ? Lineage.NO_ID : histories.getFirst();
    }

    /**
     * Returns the token of one of the replicated actors that this token covers.
     *
     * @param number the actor's position in the token, from 0
     * @throws IllegalArgumentException if the token covers fewer actors
     */
    public ReadToken of(int number) {
        if (number > others.size()) {
            throw new IllegalArgumentException(
                    "Token " + this
                            + " covers fewer groups than the read needs. Check that it was obtained for the same actor or entity type.");
        }
        return new ReadToken(
                number == 0 ? index : others.get(number - 1),
                List.of(),
                histories.isEmpty() ? histories : List.of(histories.get(number)));
    }

    /** Parses the text form produced by {@link #toString}. */
    public static ReadToken parse(String text) {
        List<Long> indexes = new ArrayList<>();
        List<Integer> histories = new ArrayList<>();
        for (String number : text.split(SEPARATOR, -1)) {
            if (!indexes.isEmpty() && number.length() > 1 && number.startsWith(HISTORY_PREFIX)) {
                histories.add(Integer.valueOf(number));
            } else {
                indexes.add(Long.valueOf(number));
            }
        }
        return new ReadToken(indexes.getFirst(), indexes.subList(1, indexes.size()), histories);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReadToken token && index == token.index && others.equals(token.others);
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, others);
    }

    @Override
    public String toString() {
        return text(index, others, histories);
    }

    private static String text(long index, List<Long> others, List<Integer> histories) {
        return Stream.concat(
                        Stream.concat(Stream.of(index), others.stream()).map(String::valueOf),
                        histories.stream().map(id -> HISTORY_PREFIX + id))
                .collect(Collectors.joining(SEPARATOR));
    }
}
