package org.uitto.replicated.internal.part;

import java.util.List;
import org.uitto.kryo.KryoSerializable;

/** A value that contains several commands or replies, each of which is serialized and checked as if it were alone. */
public interface Compound {
    /** The remaining fields of a compound value. */
    interface Header extends KryoSerializable {
        Compound with(List<Object> values);
    }

    Header header();

    /** Returns all that is not in the values, as it is sent. */
    default Header sentHeader() {
        return header();
    }

    List<?> values();
}
