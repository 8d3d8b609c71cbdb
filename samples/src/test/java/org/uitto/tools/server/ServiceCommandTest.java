package org.uitto.tools.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The refusal of a port that is open to the network. */
class ServiceCommandTest {
    /** Fails at the point where a service would start listening. */
    @Command
    private static final class NeverListening extends ServiceCommand {
        private final String root;
        private final String settings;

        NeverListening(String name, String settings) {
            super(name, 1);
            this.root = "uitto-" + name;
            this.settings = settings;
        }

        @Override
        protected Config singleNodeConfig(Path data) {
            return ActorSystems.withServerDefaults(ConfigFactory.parseString(settings));
        }

        @Override
        protected Map<String, Contact> addresses(Config all) {
            return Map.of();
        }

        @Override
        protected ServingNode start(Config all, String atHost, int atPort) {
            throw new SettingsRefused(
                    new ServiceSettings(all, root).openPortError(atHost).orElse("not started"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "etcd, 0.0.0.0, '', true",
        "redis, 0.0.0.0, '', true",
        "etcd, 0.0.0.0, uitto-etcd.tls.cert-file = node.pem, true",
        "etcd, 0.0.0.0, uitto-etcd.tls.trusted-ca-file = ca.pem, false",
        "redis, 0.0.0.0, uitto-redis.password = secret, false",
        "redis, 0.0.0.0, uitto-redis.trusted-network = on, false",
        "redis, 0.0.0.0, uitto.remoting.trusted-network = on, true",
        "etcd, 0.0.0.0 --trusted-network, '', false",
        "redis, 127.0.0.1, '', false"
    })
    void refusesAnOpenPortWithoutAuthentication(String service, String host, String settings, boolean isRefused) {
        StringWriter err = new StringWriter();

        new CommandLine(new NeverListening(service, settings))
                .setErr(new PrintWriter(err))
                .execute(("--data unused --host " + host).split(" ", -1));

        assertTrue(err.toString().contains(isRefused ? service + " would listen at " : "not started"), err::toString);
    }
}
