package org.uitto.entity;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.view.KeyCodec;
import org.uitto.entity.internal.view.ViewLimitException;
import org.uitto.kryo.KryoSerializable;

/**
 * The key of a row in a {@link View}: a tuple that sorts by its first part, then by its second, and so on. Immutable. A part is one of:
 *
 * <ul>
 *   <li>{@code null}, which sorts first;
 *   <li>a {@code Boolean};
 *   <li>a number of any primitive type, a {@code BigInteger} or a {@code BigDecimal}. Only the value counts, so 5, 5L and 5.0 are equal;
 *   <li>a {@code String}, in the order of its code points, or a {@code Character}. An enum constant counts as its name, and a {@code ZoneId} as its id;
 *   <li>a {@code UUID}, in the order of its text;
 *   <li>an {@code Instant}, {@code LocalDate}, {@code LocalTime}, {@code LocalDateTime} or {@code Duration}. An {@code OffsetDateTime} or
 *       {@code ZonedDateTime} counts as its instant;
 *   <li>a {@code Year}, {@code YearMonth}, {@code MonthDay}, {@code OffsetTime}, in the order of {@code isBefore}, or {@code Period}, by its total
 *       months and then its days.
 * </ul>
 *
 * <p>Parts of different kinds are never equal, and sort in the order of this list. An {@code Optional} or a Scala {@code Option} counts as its
 * content, or as null. Scala's numbers and {@code FiniteDuration} count as Java's, and its case objects and enum values as their names.
 * {@code Month} and {@code DayOfWeek} are enums, so use {@code getValue()} for the order of the calendar.
 */
public final class Key implements Comparable<Key>, KryoSerializable {
    /** The maximum size of a key. A string takes its length in UTF-8 plus 2 bytes, and a {@code long} or a time at most 14. */
    public static final int MAX_BYTES = 1_024;

    private final byte[] bytes;

    private Key(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a key.
     *
     * @throws IllegalArgumentException if a part is NaN or has another class, or the key exceeds {@link #MAX_BYTES}
     */
    public static Key of(@Nullable Object @Nullable ... parts) {
        byte[] bytes = KeyCodec.encode(parts == null ? new Object[1] : parts);
        if (bytes.length > MAX_BYTES) {
            throw new ViewLimitException("A key", bytes.length, MAX_BYTES, "bytes");
        }
        return new Key(bytes);
    }

    /**
     * Returns the parts. A whole number in the range of {@code long} is a {@code Long}, and any other finite one a {@code BigDecimal}. An
     * enum constant is its name, a time with an offset and a date is an {@code Instant}, an {@code OffsetTime} is in UTC or the nearest
     * offset in the same day, and a {@code Period} is normalized.
     */
    public List<@Nullable Object> parts() {
        return Collections.unmodifiableList(KeyCodec.decode(bytes));
    }

    /**
     * Returns the key with the result of {@link #toBytes}. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static Key ofBytes(byte[] bytes) {
        return new Key(bytes);
    }

    /**
     * Returns the encoding. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return parts().toString();
    }
}
