package org.uitto.replicated.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.log.EntryMetadata;
import org.uitto.replicated.internal.release.MissingData.Cause;

class MissingDataTest {
    @Test
    void eachCauseHasTheTextThatEarlierReleasesHaveStored() {
        Map<Cause, String> suffixes = Map.of(
                Cause.DECLARED,
                " (declared with @Removed)",
                Cause.DROPPED_BY_JACKSON,
                " (a removed Jackson property)",
                Cause.DOWNGRADE_GUARD,
                " (removed while Uitto 0.6 ran; if no peer has that data,"
                        + " start 0.6 again instead of the steps below, and see its docs/operate/upgrade.md)",
                Cause.SKIPPED,
                "");

        for (Cause cause : Cause.values()) {
            var missing = new MissingData(new Omission(7, "limit", "limit of Card"), cause);
            var stored = new Omission(7, "limit", "limit of Card" + suffixes.get(cause));
            assertEquals(stored, missing.stored());
            assertEquals(missing, MissingData.ofStored(stored));
        }
    }

    /** Uitto 0.6 and later have written this for a Jackson property, in a group below protocol version 6. */
    @Test
    void aDowngradeGuardIsIgnoredAndItsRemovedFieldIsRead() throws Exception {
        byte[] stored = HexFormat.of()
                .parseHex(
                        "050000009a0181d7026c696d6974206f662043617264202872656d6f766564207768696c6520556974746f20302e362072616e3b20"
                                + "6966206e6f207065657220686173207468617420646174612c20737461727420302e3620616761696e20696e7374656164206f66"
                                + "207468652073746570732062656c6f772c20616e64207365652069747320646f63732f6f7065726174652f757067726164652e6d"
                                + "64291e0000003203436172642e6c696d69f4a76c696d6974206f66204361726420286465636c6172656420776974682040"
                                + "52656d6f76656429");

        assertEquals(
                List.of(new MissingData(
                        new Omission(GroupClasses.NO_ID, "Card.limit", "limit of Card"), Cause.DECLARED)),
                RemovedFields.missingFrom(EntryMetadata.ofBytes(stored, 0, stored.length)));
    }
}
