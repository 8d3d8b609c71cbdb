package org.uitto.log;

import java.util.Optional;

/**
 * A member of a group, as recorded in the group's configuration.
 *
 * @param contact its address as {@code host:port}; empty if the configuration does not record it
 * @param storage its storage id, if known; its messages then count only if they come from that storage
 */
public record Member(Optional<String> contact, Optional<StorageId> storage) {
    /** The maximum length of an address, in ASCII characters. */
    static final int MAX_CONTACT_LENGTH = 300;

    /** A member whose address and storage id are unknown. */
    public static final Member UNKNOWN = new Member(Optional.empty(), Optional.empty());

    public Member {
        contact.ifPresent(text -> {
            if (text.isEmpty()
                    || text.length() > MAX_CONTACT_LENGTH
                    || !text.chars().allMatch(character -> character > ' ' && character < 127)) {
                throw new IllegalArgumentException("\"" + text + "\" is not a valid member address");
            }
        });
    }

    /** Returns a member with the address {@code contact}. */
    public static Member at(String contact) {
        return new Member(Optional.of(contact), Optional.empty());
    }

    /** Returns whether {@code other} is this member's address, in any spelling. Performs no DNS lookup. */
    public boolean isAt(String other) {
        return contact.map(Addresses::normalize)
                .filter(Addresses.normalize(other)::equals)
                .isPresent();
    }

    Member withStorage(StorageId newStorage) {
        return new Member(contact, Optional.of(newStorage));
    }
}
