package org.uitto.backup;

import static org.uitto.backup.internal.BackupSettings.OWNER;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.log.GroupIdentity;

/** The content of an object that names a location's cluster. */
record LocationOwner(String text) {
    /** Returns the name of the object that is in force. */
    static Optional<String> last(Collection<String> names) {
        return names.stream()
                .filter(name -> name.startsWith(OWNER) && name.matches(OWNER + "\\d{6}"))
                .max(Comparator.naturalOrder());
    }

    static LocationOwner read(ObjectStore store, String name) throws IOException {
        return new LocationOwner(new String(store.read(name, 0, 64), StandardCharsets.US_ASCII).strip());
    }

    boolean is(GroupIdentity identity) {
        return text.equals(identity.toString());
    }

    /** A recovered cluster succeeds the one that it continues, but a restored one does not. */
    boolean isOrPrecedes(GroupIdentity identity) {
        return is(identity)
                || (text.matches("(?!0{16})\\p{XDigit}{16}")
                        && identity.succeeds(new GroupIdentity(HexFormat.fromHexDigitsToLong(text))));
    }
}
