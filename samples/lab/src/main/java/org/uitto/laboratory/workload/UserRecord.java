package org.uitto.laboratory.workload;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;

/** A small record with a view and a unique key, to measure a large shared log. */
public record UserRecord(String email, String city) implements KryoSerializable {
    /** The entity type. */
    public static final EntityTypeKey<RecordCommand<UserRecord>> KEY = RecordBehavior.typeKey("User");

    /** The users of each city. */
    public static final View<UserRecord, Done> BY_CITY =
            View.of(KEY, "by-city", 1, (_, user) -> List.of(View.row(Key.of(user.city))));

    private static final Unique<UserRecord> EMAIL = Unique.of(KEY, "email", 1, user -> Optional.of(Key.of(user.email)));
    private static final int CITY_COUNT = 5_000;

    /** Starts the type on a node. */
    public static void init(ActorSystem<?> system) {
        ClusterSharding.get(system)
                .init(Entity.of(KEY, context -> new RecordBehavior<UserRecord>(context) {})
                        .withViews(BY_CITY)
                        .withUnique(EMAIL));
    }

    /** Returns an id of 16 characters. Each number has its own, and their order is unrelated to that of the numbers. */
    public static String idOf(long number) {
        return Long.toHexString(number * 0x9E3779B97F4A7C15L | Long.MIN_VALUE);
    }

    /** Returns a record whose address no other number has. */
    public static UserRecord numbered(long number) {
        return new UserRecord(idOf(number) + "@example.com", "city-" + number % CITY_COUNT);
    }
}
