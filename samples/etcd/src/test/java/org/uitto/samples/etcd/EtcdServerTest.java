package org.uitto.samples.etcd;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EtcdServerTest {
    @Test
    void slowRequestsDoNotBlockFastOnes() {
        Executor executor = EtcdServer.newExecutor();
        CountDownLatch end = new CountDownLatch(1);
        for (int i = 0; i < 15; i++) {
            executor.execute(() -> {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        CompletableFuture.runAsync(() -> {}, executor).join();

        end.countDown();
    }
}
