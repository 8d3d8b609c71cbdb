package org.uitto.samples.conduit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.uitto.entity.records.Records;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.samples.conduit.storage.User;

/** A user as others see them. */
record Profile(String username, String bio, String image, boolean following) {
    static Profile of(User user, Optional<User> viewer) {
        boolean isFollowed = viewer.stream().anyMatch(other -> other.following().contains(user.id()));
        return new Profile(user.username(), user.bio(), user.image(), isFollowed);
    }

    /** Reads the profiles of these users together, and returns them by id. */
    static Function<String, Profile> ofAll(Storage storage, Stream<String> userIds, Optional<User> viewer) {
        List<String> ids = userIds.distinct().toList();
        Map<String, User> users = new HashMap<>();
        for (int i = 0; i < ids.size(); i += Records.MAX_IDS) {
            users.putAll(storage.users().getAll(ids.subList(i, Math.min(ids.size(), i + Records.MAX_IDS))));
        }
        // An operator may have deleted or erased an author.
        return id -> users.containsKey(id) ? of(users.get(id), viewer) : new Profile("(deleted)", "", "", false);
    }
}
