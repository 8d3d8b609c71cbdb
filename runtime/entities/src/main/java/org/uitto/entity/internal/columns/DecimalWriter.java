package org.uitto.entity.internal.columns;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/** Writes decimals. A class does not declare their scale, so it is the highest of the values. */
final class DecimalWriter extends ColumnWriter {
    private final boolean isExact;
    private int integerDigits;
    private int scale;

    /** @param isExact whether each number keeps its own scale, as it does in JSON */
    DecimalWriter(Class<?> declared, boolean isExact) {
        super(declared, isExact ? List.of(Column.DECIMAL, Column.JSON) : List.of(Column.DECIMAL));
        this.isExact = isExact;
    }

    @Override
    void writePresent(Object value, StringBuilder json) {
        Object plain = value instanceof scala.math.ScalaNumber wrapper ? wrapper.underlying() : value;
        BigDecimal number = plain instanceof BigInteger integer ? new BigDecimal(integer) : (BigDecimal) plain;
        long digits = Math.min(Column.MAX_DIGITS + 1, (long) number.precision() - number.scale());
        if (isExact && (number.scale() < 0 || (integerDigits + scale > 0 && number.scale() != scale))) {
            types.remove(Column.DECIMAL);
        }
        integerDigits = (int) Math.max(integerDigits, digits);
        scale = Math.max(scale, number.scale());
        boolean fits = digits <= Column.MAX_DIGITS && number.scale() <= Column.MAX_DIGITS;
        json.append('"')
                .append(fits && !(isExact && number.scale() < 0) ? number.toPlainString() : number.toString())
                .append('"');
    }

    @Override
    Column describe(String name) {
        return new Column(name, List.copyOf(types), integerDigits, scale, List.of());
    }
}
