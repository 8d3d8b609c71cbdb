package org.uitto.tools.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.tools.commandline.SettingsRefused;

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

    private static WebSettings behindProxy(String node, String url) {
        String settings =
                "uitto-web { addresses.a = \"127.0.0.1:7361\", public-urls.%s = \"%s\" }".formatted(node, url);
        return WebSettings.of(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()), "a");
    }

    @ParameterizedTest
    @CsvSource({
        "HTTPS://A.example.com:443/, https://a.example.com, a.example.com:443",
        "https://[::1]:8443, https://[::1]:8443, [::1]"
    })
    void aPublicUrlGetsTheFormThatBrowsersSend(String url, String origin, String hostHeader) {
        WebAddress own = behindProxy("a", url).own().orElseThrow();
        assertEquals(origin, own.url());
        assertTrue(own.hostHeaders().contains(hostHeader));
        assertEquals("127.0.0.1:7361", own.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "a, https://example.com/a",
        "a, example.com:443",
        "a, https://a b",
        "a, https://a:70000",
        "b, https://b.example.com"
    })
    void anUnusablePublicUrlIsRefused(String node, String url) {
        String message = assertThrows(SettingsRefused.class, () -> behindProxy(node, url))
                .toString();
        assertTrue(message.contains("uitto-web.public-urls (") && message.contains(url), message);
    }

    @Test
    void pagesOnLoopbackNeedNoWarning() {
        assertEquals(Optional.empty(), warningFor("addresses { a = \"127.0.0.1:7361\", b = \"10.1.2.3:7361\" }"));
        assertEquals(
                Optional.empty(), warningFor("addresses { a = \"10.1.2.3:7361\" }, bind-hostname = \"127.0.0.1\""));
    }
}
