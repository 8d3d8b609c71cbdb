package org.uitto.samples.redis.commands;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.StringValue;
import org.uitto.samples.redis.types.RedisString;

/** {@code BITFIELD}: integers of any width up to 64 bits, packed in a string. */
@SuppressWarnings("ReferenceEquality") // A changed value is a different instance.
final class BitFields {
    private static final Bytes WRAP = Bytes.of("WRAP");

    private BitFields() {}

    /**
     * The type and position of an integer.
     *
     * @param offset of its first bit
     */
    private record Field(boolean isSigned, int width, long offset) {
        static Field of(Bytes type, Bytes position) {
            boolean isSigned = type.length() > 0 && type.at(0) == 'i';
            boolean isType = isSigned || (type.length() > 0 && type.at(0) == 'u');
            Bytes digits = isType ? type.slice(1, type.length()) : Bytes.EMPTY;
            long width = Numbers.isInteger(digits) ? Numbers.integer(digits) : 0;
            if (width < 1 || width > (isSigned ? 64 : 63)) {
                throw new RedisError(
                        "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported"
                                + " but i64 is.");
            }
            boolean isCounted = position.length() > 0 && position.at(0) == '#';
            return new Field(
                    isSigned,
                    (int) width,
                    BitCommands.offset(
                            isCounted ? position.slice(1, position.length()) : position, isCounted ? width : 1));
        }

        /** Truncates {@code number} to the field's width, with sign extension if the field is signed. */
        private long truncate(long number) {
            int others = 64 - width;
            return isSigned ? number << others >> others : number << others >>> others;
        }

        long read(StringValue content) {
            long number = 0;
            for (int i = 0; i < width; i++) {
                number = number << 1 | BitCommands.bit(content, offset + i);
            }
            return truncate(number);
        }

        /** Returns {@code before} with this field set to {@code number}. */
        RedisString with(StringValue before, long number) {
            int first = (int) (offset / 8);
            byte[] part = new byte[(int) ((offset + width - 1) / 8) - first + 1];
            for (int i = 0; i < part.length; i++) {
                part[i] = (byte) BitCommands.byteAt(before, first + i);
            }
            for (int i = 0; i < width; i++) {
                int at = (int) (offset % 8) + i;
                int mask = 0x80 >> at % 8;
                boolean isSet = (number >>> (width - 1 - i) & 1) == 1;
                part[at / 8] = (byte) (isSet ? part[at / 8] | mask : part[at / 8] & ~mask);
            }
            return RedisString.patched(before, first, Bytes.wrap(part));
        }

        BigInteger lowest() {
            return isSigned ? BigInteger.ONE.shiftLeft(width - 1).negate() : BigInteger.ZERO;
        }

        BigInteger highest() {
            return BigInteger.ONE.shiftLeft(isSigned ? width - 1 : width).subtract(BigInteger.ONE);
        }
    }

    /** @param overflow the overflow mode: {@code WRAP}, {@code SAT} or {@code FAIL} */
    private record Step(Bytes action, Field field, long operand, Bytes overflow) {
        boolean isReading() {
            return action.is("GET");
        }

        /** Returns the field's new value; null if it overflows in {@code FAIL} mode. */
        @Nullable
        Long result(long before) {
            BigInteger wanted = BigInteger.valueOf(operand);
            if (action.is("INCRBY")) {
                wanted = wanted.add(BigInteger.valueOf(before));
            } else if (!field.isSigned && operand < 0) {
                wanted = wanted.add(BigInteger.ONE.shiftLeft(64)); // Redis treats it as unsigned.
            }
            BigInteger nearest = wanted.max(field.lowest()).min(field.highest());
            if (nearest.equals(wanted) || overflow.is("SAT")) {
                return nearest.longValue();
            }
            return overflow.is("FAIL") ? null : (Long) field.truncate(wanted.longValue());
        }
    }

    private static List<Step> steps(CommandInvocation call) {
        List<Step> steps = new ArrayList<>();
        Bytes overflow = WRAP;
        for (int i = 2; i < call.count(); ) {
            boolean isReading = call.is(i, "GET");
            int end = i + (call.is(i, "OVERFLOW") ? 2 : isReading ? 3 : 4);
            if (end > call.count()) {
                throw RedisError.syntax();
            } else if (call.is(i, "OVERFLOW")) {
                overflow = call.arg(i + 1);
                if (!overflow.is("WRAP") && !overflow.is("SAT") && !overflow.is("FAIL")) {
                    throw new RedisError("ERR Invalid OVERFLOW type specified");
                }
            } else if (isReading || call.is(i, "SET") || call.is(i, "INCRBY")) {
                Field field = Field.of(call.arg(i + 1), call.arg(i + 2));
                steps.add(new Step(call.arg(i), field, isReading ? 0 : call.integer(i + 3), overflow));
            } else {
                throw RedisError.syntax();
            }
            i = end;
        }
        return steps;
    }

    static Reply run(CommandInvocation call, boolean isReadOnly) {
        List<Step> steps = steps(call);
        if (isReadOnly && !steps.stream().allMatch(Step::isReading)) {
            throw new RedisError("ERR BITFIELD_RO only supports the GET subcommand");
        }
        RedisString before = call.get(call.arg(1), RedisString.class);
        RedisString after = before;
        List<Reply> replies = new ArrayList<>();
        for (Step step : steps) {
            StringValue content = RedisString.partsOf(after);
            long old = step.field.read(content);
            Long result = step.isReading() ? (Long) old : step.result(old);
            replies.add(result == null ? Reply.NULL : Reply.of(step.action.is("SET") ? old : result));
            boolean isLonger = step.field.offset + step.field.width > content.length() * 8L;
            if (!step.isReading() && result != null && (result != old || isLonger)) {
                after = step.field.with(content, result);
            }
        }
        if (after != null && after != before) {
            call.put(call.arg(1), after);
        }
        return Reply.array(replies);
    }
}
