package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchGrpc;
import com.ibm.etcd.api.WatchRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A failover is invisible to jetcd, apart from the delay. */
@Timeout(300)
@Tag("acceptance")
class EtcdClusterTest {
    private static final int PUTS = 20;

    @Tag("thorough")
    @Test
    void aFailoverLosesNoEventLeaseOrPut() throws Exception {
        try (EtcdProcesses nodes = EtcdProcesses.start();
                Client client = Client.builder().endpoints(nodes.endpoints()).build()) {
            KV kv = client.getKVClient();
            long lease = client.getLeaseClient().grant(20).get().getID();
            client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
            PutOption leased = PutOption.builder().withLeaseId(lease).build();
            long first =
                    kv.put(bytes("alive"), bytes("1"), leased).get().getHeader().getRevision();
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            WatchOption all =
                    WatchOption.builder().withRevision(first).isPrefix(true).build();

            client.getWatchClient()
                    .watch(
                            bytes("n/"),
                            all,
                            response -> response.getEvents()
                                    .forEach(event -> seen.add(
                                            event.getKeyValue().getValue().toString())));

            List<String> put = new ArrayList<>();
            for (int i = 0; i < PUTS; i++) {
                if (i == PUTS / 2) {
                    nodes.kill(nodes.leader());
                }
                put(kv, "n/" + i, String.valueOf(i));
                put.add(String.valueOf(i));
            }

            Set<String> events = new LinkedHashSet<>(); // A retried put may produce a second event.
            while (events.size() < PUTS) {
                events.add(String.valueOf(seen.poll(60, TimeUnit.SECONDS)));
            }
            assertEquals(put, List.copyOf(events));
            assertEquals(1, kv.get(bytes("alive")).get().getCount());
        }
    }

    @Tag("thorough")
    @Test
    void failsWatchesThatRequireALeaderWhenThereIsNone() throws Exception {
        try (EtcdProcesses nodes = EtcdProcesses.start()) {
            URI own = nodes.endpoint("a");
            ManagedChannel channel = NettyChannelBuilder.forAddress(own.getHost(), own.getPort())
                    .usePlaintext()
                    .build();
            Metadata needs = new Metadata();
            needs.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            var watch = ClientCalls.blockingServerStreamingCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(needs)),
                    WatchGrpc.getWatchMethod().toBuilder()
                            .setType(MethodDescriptor.MethodType.SERVER_STREAMING) // One request is enough.
                            .build(),
                    CallOptions.DEFAULT,
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                            .build());
            assertTrue(watch.next().getCreated());

            nodes.kill("b");
            nodes.kill("c");

            StatusRuntimeException failure = assertThrows(StatusRuntimeException.class, watch::hasNext);
            assertEquals("etcdserver: no leader", failure.getStatus().getDescription());
            channel.shutdownNow();
        }
    }

    /** Retries a put whose outcome is unknown. This is safe, because the key and the value are the same. */
    private static void put(KV kv, String key, String value) throws Exception {
        kv.put(bytes(key), bytes(value), PutOption.builder().withAutoRetry().build())
                .get();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
