package org.uitto.node;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;

/**
 * The address of one node's replica of a group. Each incarnation of a replica has an actor name that is unique across
 * all processes at that address, so no sender can use the name before the actor exists and has announced it. This
 * matters because Artery caches what it once resolved a path to, even a terminated or missing actor, and keeps
 * delivering there.
 *
 * @param contact the node's address
 * @param start the replica's incarnation number, from 1; 0 if unknown
 */
@InternalApi
public record ReplicaAddress(Contact contact, int start) {
    private static final Pattern FORMAT = Pattern.compile("([^~]+)~([0-9]{1,9})");

    /** Returns the address of the node's replica with an unknown incarnation. */
    public static ReplicaAddress at(Contact contact) {
        return new ReplicaAddress(contact, 0);
    }

    /** Parses {@code host:port} or {@code host:port~incarnation}; empty if {@code text} is invalid. */
    public static Optional<ReplicaAddress> parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        return matcher.matches()
                ? Contact.parse(matcher.group(1))
                        .map(contact -> new ReplicaAddress(contact, Integer.parseInt(matcher.group(2))))
                : Contact.parse(text).map(ReplicaAddress::at);
    }

    /** Returns {@code address} without the incarnation number. */
    public static String withoutStart(String address) {
        return address.replaceFirst("~.*", "");
    }

    /** Returns whether the incarnation is known. Otherwise the address can be used only for a selection. */
    public boolean isExact() {
        return start > 0;
    }

    @Override
    public String toString() {
        return isExact() ? contact + "~" + start : contact.toString();
    }
}
