package org.uitto.samples.conduit.storage;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;

/** A user, with the ids of the authors that they follow. Their own id never changes, unlike their name and address. */
public record User(
        String id, String username, String email, String passwordHash, String bio, String image, Set<String> following)
        implements KryoSerializable {
    static final EntityTypeKey<RecordCommand<User>> KEY = RecordBehavior.typeKey("User");

    public static final Unique<User> EMAIL = Unique.of(KEY, "email", 1, user -> Optional.of(keyOf(user.email)));
    public static final Unique<User> NAME = Unique.of(KEY, "username", 1, user -> Optional.of(keyOf(user.username)));

    public static Key keyOf(String text) {
        return Key.of(Normalizer.normalize(text.strip().toLowerCase(Locale.ROOT), Normalizer.Form.NFC));
    }

    public User withFollowing(Set<String> ids) {
        return new User(id, username, email, passwordHash, bio, image, ids);
    }
}
