package org.uitto.entity;

import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.KryoSerializable;

/** The state of a group that hosts entities: all entities of a type, or those in a range of its slices. Immutable. */
@DoNotInherit
public class Entities implements KryoSerializable {
    private final int count;

    /**
     * Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected Entities(int count) {
        this.count = count;
    }

    /** Returns the number of entities. */
    public int count() {
        return count;
    }

    @Override
    public String toString() {
        return count + " entities";
    }
}
