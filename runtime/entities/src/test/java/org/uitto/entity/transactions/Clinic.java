package org.uitto.entity.transactions;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Sequence;
import org.uitto.kryo.KryoSerializable;

/** Records with a foreign key. */
public final class Clinic {
    public record Owner(String email) implements KryoSerializable {
        public static final EntityTypeKey<RecordCommand<Owner>> KEY = RecordBehavior.typeKey("Owner");
        public static final Unique<Owner> EMAIL =
                Unique.of(KEY, "email", 1, owner -> Optional.of(Key.of(owner.email())));
    }

    public record Pet(String ownerId, String name) implements KryoSerializable {
        public static final EntityTypeKey<RecordCommand<Pet>> KEY = RecordBehavior.typeKey("Pet");
        public static final View<Pet, Done> BY_OWNER =
                View.of(KEY, "by-owner", 1, (_, pet) -> List.of(View.row(Key.of(pet.ownerId(), pet.name()))));
    }

    private Clinic() {}

    /** Returns all types of these tests. */
    public static List<Entity<?, ?>> entities() {
        return List.of(
                Account.entity(),
                Account.ported(),
                Sequence.entity(),
                Entity.of(Owner.KEY, context -> new RecordBehavior<Owner>(context) {})
                        .withUnique(Owner.EMAIL),
                Entity.of(Pet.KEY, context -> new RecordBehavior<Pet>(context) {})
                        .withViews(Pet.BY_OWNER));
    }
}
