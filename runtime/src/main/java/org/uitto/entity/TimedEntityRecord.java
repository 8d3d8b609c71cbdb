package org.uitto.entity;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.StoredValue;

/** What an entity with timers has come to. */
final class TimedEntityRecord extends EntityRecord {
    private final long[] times;

    /**
     * @param form as for every cell
     * @param times of one timer at least
     */
    TimedEntityRecord(Object form, long[] times) {
        super(form);
        this.times = times;
    }

    @Override
    long[] times() {
        return times;
    }

    /** Stands where the state of another entity does, with a class of its own: a version of Uitto that knows no timers says so. */
    @Override
    void write(Kryo kryo, Output output) {
        kryo.writeClass(output, TimedEntityRecord.class);
        kryo.writeObject(output, this);
    }

    /** How many timers there are (varint), the two numbers of each (8 bytes each), and the state with its class. */
    static final class Layout extends ImmutableSerializer<TimedEntityRecord> {
        private final KryoLimits limits;

        Layout(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, TimedEntityRecord cell) {
            limits.writeCount(output, cell.times.length / 2);
            for (long time : cell.times) {
                output.writeLong(time);
            }
            cell.writeState(kryo, output);
        }

        @Override
        public TimedEntityRecord read(Kryo kryo, Input input, Class<? extends TimedEntityRecord> type) {
            long[] times = input.readLongs(2 * limits.readCount(input, 2 * Long.BYTES));
            return new TimedEntityRecord(StoredValue.readOrRetain(kryo, input), times);
        }
    }
}
