package org.uitto.internal.admin;

import java.util.Map;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;

/**
 * What a node knows about the entity types of shared logs, by the names of their groups.
 *
 * @param logs the log of each type that is in one
 * @param waiting why each of the node's new types is not added to its log yet, as a sentence
 */
public record TypePlaces(Map<GroupId, GroupId> logs, Map<GroupId, String> waiting)
        implements KryoSerializable, NoSerializationVerificationNeeded {
    public static final String ACTOR = "uitto-type-places";
    public static final TypePlaces NONE = new TypePlaces(Map.of(), Map.of());

    /** The request. */
    public record Get(ActorRef<TypePlaces> replyTo) implements KryoSerializable, NoSerializationVerificationNeeded {}
}
