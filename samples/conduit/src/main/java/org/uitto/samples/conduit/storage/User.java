package org.uitto.samples.conduit.storage;

import java.util.Set;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;

/** A user, with the ids of the authors that they follow. Their own id never changes, unlike their name and address. */
@Table
public record User(
        String id,
        @UniqueKey(name = "username", ignoreCase = true) String username,
        @UniqueKey(name = "email", ignoreCase = true) String email,
        String passwordHash,
        String bio,
        String image,
        Set<String> following) {
    public User withFollowing(Set<String> ids) {
        return new User(id, username, email, passwordHash, bio, image, ids);
    }
}
