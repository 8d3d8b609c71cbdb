package org.uitto.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import org.junit.jupiter.api.Test;

class NodeKeysTest {
    private static final Config LOADED = ConfigFactory.load(ConfigFactory.parseFile(new File("../../config/tls.conf")));

    private static String keyStore(String settings) {
        return NodeKeys.settings(ConfigFactory.parseString(settings).withFallback(LOADED))
                .getString("key-store");
    }

    @Test
    void derivesTheKeyStoreFromANodeNameSetInCode() {
        assertEquals("tls/a.p12", keyStore("uitto.node = a"));
        assertEquals(
                "tls/client.p12", keyStore("pekko.remote.artery.ssl.config-ssl-engine.key-store = \"tls/client.p12\""));
    }
}
