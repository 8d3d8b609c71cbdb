package org.uitto.tools.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.tools.commandline.SettingsRefused;

/** The addresses of the web pages. These tests open no port. */
class WebSettingsTest {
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
}
