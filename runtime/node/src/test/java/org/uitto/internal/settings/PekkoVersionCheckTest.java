package org.uitto.internal.settings;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PekkoVersionCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"1.0.3", "1.1.3", "1.6.0", "2.0.0", "2.0.0-M1", "10.1.0"})
    void refusesAnUnsupportedVersionByName(String version) {
        String message = String.valueOf(
                assertThrows(ConfigurationException.class, () -> PekkoVersionCheck.requireSupported(version))
                        .getMessage());

        assertTrue(message.contains(version) && message.contains("Pekko versions"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.7.0", "1.7.1", "1.10.0"})
    void acceptsPekko1(String version) {
        assertDoesNotThrow(() -> PekkoVersionCheck.requireSupported(version));
    }
}
