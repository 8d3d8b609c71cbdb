package org.uitto.replicated.internal.part;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The format of the checksum of a shared log, which lists those of its parts. */
public final class PartChecksums {
    private PartChecksums() {}

    /** Returns the checksum of a log, given that of its sessions and those of its parts. */
    public static String join(String common, SortedMap<String, String> parts) {
        StringBuilder all = new StringBuilder(common);
        parts.forEach((part, own) -> all.append(' ').append(part).append('=').append(own));
        return all.toString();
    }

    /** Returns the parts that differ in two checksums; none for a group that is no shared log. */
    public static Stream<String> differing(String one, String other) {
        Set<String> others = Set.copyOf(List.of(other.split(" ", -1)));
        return Stream.of(one.split(" ", -1))
                .filter(part -> part.contains("=") && !others.contains(part))
                .map(part -> part.substring(0, part.indexOf('=')));
    }
}
