package org.uitto.kryo.internal.release;

import java.util.Optional;
import java.util.Set;

/** Lets one release of an application find out whether another can read a value, without sending the value. Thread-safe. */
public interface Uses {
    /**
     * Something that a value needs from the classes of its reader: a class in its writer's version, an enum constant, or a field in which it has
     * something other than the default.
     *
     * @param part the name of the field or constant; empty for the class itself. For another serializer than Kryo, it describes the class
     */
    record Use(int classId, String part) {}

    /** Adds the uses of a value to {@code found}; none if it cannot be serialized. */
    void collect(Object value, Set<Use> found);

    /** Encodes a use of this process for {@link #obstacleTo}. */
    byte[] describe(Use use);

    /** Returns why the classes of this process cannot read values with a use of another; empty if they can. */
    Optional<String> obstacleTo(byte[] described);
}
