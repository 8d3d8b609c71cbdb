package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.node.Contact;

@Timeout(60)
class EtcdServerTest {
    @Test
    void anyOpenAddressNeedsUsers() {
        Config config = ConfigFactory.defaultReference();
        List<Contact> open = List.of(new Contact("0.0.0.0", 2379));

        assertTrue(EtcdServer.errorWithoutUsers(config, "0.0.0.0", List.of()).isPresent());
        assertTrue(EtcdServer.errorWithoutUsers(config, "127.0.0.1", open).isPresent());
        assertEquals(Optional.empty(), EtcdServer.errorWithoutUsers(config, "127.0.0.1", List.of()));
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
