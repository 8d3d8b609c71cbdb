package org.uitto.entity.internal.view;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.uitto.entity.internal.view.ViewReply.Row;
import org.uitto.replicated.InvalidArgumentException;

/**
 * The place at which a page has ended. The rows of a {@linkplain ViewRange tie} get new positions when one of them changes, so a cursor within a
 * tie identifies them by hashes.
 *
 * <p>Layout: a checksum; if there are hashes, the sizes of both lists (2 bytes each) and their elements; and the position without the prefix, so
 * that even a forged cursor cannot leave that. The checksum tells the two forms apart.
 *
 * <p>A hash in the stored key would need no lists, but would change every stored view and saved cursor.
 *
 * @param position that of the last row, or the end of its tie
 * @param done the hashes of the tie's rows that no later page returns
 * @param due the hashes of its other rows. If there are none, {@code position} alone is the cursor
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ViewCursor(ViewRange range, byte[] position, List<Integer> done, List<Integer> due) {
    private static final int MAX_CHARS = 9_000;

    /**
     * Returns the cursor after one row.
     *
     * @param found all rows that were read
     * @param later those of them that the next pages must return
     * @param stoppedAt the position at which the reading has stopped; empty at the end of the range
     */
    public static ViewCursor after(ViewRange range, Row last, List<Row> found, List<Row> later, byte[] stoppedAt) {
        byte[] position = last.position();
        List<Integer> done = hashesInTie(range, position, found);
        if (done.size() > ViewRange.MAX_TIE_ROWS
                || (range.areTied(position, stoppedAt) && !Arrays.equals(stoppedAt, range.endOfTie(position)))) {
            return new ViewCursor(range, position, List.of(), List.of());
        }
        List<Integer> due = hashesInTie(range, position, later);
        due.forEach(done::remove);
        return due.isEmpty()
                ? new ViewCursor(range, range.endOfTie(position), List.of(), List.of())
                : new ViewCursor(range, position, done, due);
    }

    private static List<Integer> hashesInTie(ViewRange range, byte[] position, List<Row> rows) {
        List<Integer> hashes = new ArrayList<>();
        for (Row row : rows) {
            if (range.areTied(position, row.position())) {
                hashes.add(hashOf(range, row));
            }
        }
        return hashes;
    }

    private static int hashOf(ViewRange range, Row row) {
        CRC32C hash = new CRC32C();
        if (range.isMerged()) {
            hash.update(ViewKeys.keyBytesOf(MergedPositions.unmerged(row.position())));
        }
        hash.update(row.value().toBytes());
        return (int) hash.getValue();
    }

    /** Returns the part of the range to read. It includes all of an unfinished tie. */
    public ViewRange rest() {
        return range.following(
                range.areTied(position, position) && !Arrays.equals(position, range.endOfTie(position))
                        ? range.startOfTie(position)
                        : position);
    }

    /**
     * Returns those of the first rows of {@link #rest} that follow this cursor. For each due row that is gone, it takes one with an unknown hash,
     * which is probably that row with another value. So a tie comes to an end even if each page changes its values.
     */
    public List<Row> select(List<Row> rows) {
        int tieSize = (int) rows.stream()
                .takeWhile(row -> range.areTied(position, row.position()))
                .count();
        if (due.isEmpty()) {
            return rows.stream()
                    .dropWhile(row -> range.order().compare(row.position(), position) <= 0)
                    .toList();
        }
        List<Integer> unmatchedDue = new ArrayList<>(due);
        List<Integer> unmatchedDone = new ArrayList<>(done);
        List<Integer> unknown = new ArrayList<>();
        boolean[] isDue = new boolean[tieSize];
        for (int i = tieSize - 1; i >= 0; i--) {
            Integer hash = hashOf(range, rows.get(i));
            isDue[i] = unmatchedDue.remove(/* element */ hash);
            if (!isDue[i] && !unmatchedDone.remove(/* element */ hash)) {
                unknown.add(i);
            }
        }
        unknown.stream().limit(unmatchedDue.size()).forEach(i -> isDue[i] = true);
        List<Row> selected = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            if (i >= tieSize || isDue[i]) {
                selected.add(rows.get(i));
            }
        }
        return Collections.unmodifiableList(selected);
    }

    /** Returns the text of this cursor, for one version of a view. */
    public String encode(ViewKeys view) {
        int prefixBytes = range.prefix().length;
        int hashBytes = due.isEmpty() ? 0 : 2 * Short.BYTES + Integer.BYTES * (done.size() + due.size());
        ByteBuffer body = ByteBuffer.allocate(hashBytes + position.length - prefixBytes);
        if (!due.isEmpty()) {
            body.putChar((char) done.size()).putChar((char) due.size());
            done.forEach(body::putInt);
            due.forEach(body::putInt);
        }
        body.put(position, prefixBytes, position.length - prefixBytes);
        ByteBuffer cursor = ByteBuffer.allocate(Integer.BYTES + body.capacity())
                .putInt(checksumOf(range, view, !due.isEmpty(), body.array()))
                .put(body.array());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(cursor.array());
    }

    /** Reads a cursor. The bounds may differ from those of its query, as when one is the present time. */
    public static ViewCursor decode(ViewRange range, ViewKeys view, String text) {
        try {
            ByteBuffer input = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.length() > MAX_CHARS ? "" : text));
            int checksum = input.getInt();
            byte[] body = remainderOf(input.duplicate());
            boolean hasHashes = checksum != checksumOf(range, view, false, body);
            if (!hasHashes || checksum == checksumOf(range, view, true, body)) {
                int doneCount = hasHashes ? input.getChar() : 0;
                int dueCount = hasHashes ? input.getChar() : 0;
                List<Integer> done = readHashes(input, doneCount);
                List<Integer> due = readHashes(input, dueCount);
                byte[] rest = remainderOf(input);
                if (range.isMerged() ? MergedPositions.isValid(rest) : rest.length > 0) {
                    return new ViewCursor(range, ViewKeys.concat(range.prefix(), rest), done, due);
                }
            }
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            throw invalid();
        }
        throw invalid();
    }

    private static InvalidArgumentException invalid() {
        return new InvalidArgumentException("The cursor is invalid, or belongs to another view, version, prefix or"
                + " direction. Start again with the first page.");
    }

    private static List<Integer> readHashes(ByteBuffer input, int count) {
        return Stream.generate(input::getInt).limit(count).toList();
    }

    private static byte[] remainderOf(ByteBuffer input) {
        byte[] bytes = new byte[input.remaining()];
        input.get(bytes);
        return bytes;
    }

    private static int checksumOf(ViewRange range, ViewKeys view, boolean hasHashes, byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(view.progressKey());
        checksum.update((range.isDescending() ? 1 : 0) + (range.isMerged() ? 2 : 0) + (hasHashes ? 4 : 0));
        checksum.update(range.prefix());
        checksum.update(body);
        return (int) checksum.getValue();
    }
}
