package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.node.Contact;

@Timeout(60)
class EtcdServerTest {
    @Test
    void warnsOfAnyOpenAddressUnlessUsersAreEnabled() {
        Config config = ConfigFactory.parseString("uitto-etcd.tls.trusted-ca-file = \"\"");
        List<Contact> open = List.of(new Contact("0.0.0.0", 2379));

        assertEquals(
                1,
                EtcdServer.exposureWarnings(config, "0.0.0.0", List.of(), false).size());
        assertEquals(
                1, EtcdServer.exposureWarnings(config, "127.0.0.1", open, false).size());
        assertEquals(List.of(), EtcdServer.exposureWarnings(config, "127.0.0.1", List.of(), false));
        assertEquals(List.of(), EtcdServer.exposureWarnings(config, "0.0.0.0", open, true));
    }

    @Test
    void slowRequestsDoNotBlockFastOnes() {
        Executor executor = EtcdServer.newExecutor();
        CountDownLatch end = new CountDownLatch(1);
        for (int i = 0; i < 15; i++) {
            executor.execute(() -> {
                try {
                    end.await();
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        CompletableFuture.runAsync(() -> {}, executor).join();

        end.countDown();
    }
}
