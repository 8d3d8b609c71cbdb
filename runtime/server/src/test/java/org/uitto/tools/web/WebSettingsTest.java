package org.uitto.tools.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The web pages are unauthenticated, so exposing them to the network causes a warning. These tests open no port. */
class WebSettingsTest {
    private static Optional<String> warningFor(String settings) {
        Config config =
                ConfigFactory.parseString("uitto-web { " + settings + " }").withFallback(ConfigFactory.load());
        return WebSettings.of(config, "a").exposureWarning(config);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    addresses { a = "10.1.2.3:7361" }                                  | uitto-web.addresses     | at 10.1.2.3,
                    addresses { a = "127.0.0.1:7361" }, bind-hostname = "0.0.0.0"      | uitto-web.bind-hostname | at every address of this machine,
                    addresses { a = "10.1.2.3:7361" }, actions = on                    | uitto-web.addresses     | including its leadership transfer
                    """)
    void warnsOfPagesExposedToTheNetwork(String settings, String setting, String what) {
        String warning = warningFor(settings).orElse("nothing");

        assertTrue(warning.startsWith(setting + " ("), warning);
        assertTrue(warning.contains(what), warning);
        assertTrue(warning.contains("uitto-web.bind-hostname = \"127.0.0.1\""), warning);
    }

    @Test
    void pagesOnLoopbackNeedNoWarning() {
        assertEquals(Optional.empty(), warningFor("addresses { a = \"127.0.0.1:7361\", b = \"10.1.2.3:7361\" }"));
        assertEquals(
                Optional.empty(), warningFor("addresses { a = \"10.1.2.3:7361\" }, bind-hostname = \"127.0.0.1\""));
    }
}
