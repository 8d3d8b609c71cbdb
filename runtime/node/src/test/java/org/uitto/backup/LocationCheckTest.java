package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LocationCheckTest {
    /** Nodes of earlier releases send and recognize these phrases. */
    @Test
    void thePhrasesOfAReportAreThoseOfEarlierReleases() {
        assertEquals("Wrong backup location: ", LocationCheck.PROBLEM);
        assertEquals("New backup location: ", LocationCheck.NOTICE);
    }
}
