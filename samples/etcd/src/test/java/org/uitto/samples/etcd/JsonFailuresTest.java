package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** The JSON form of errors. The expected texts were recorded from etcd 3.4. */
class JsonFailuresTest {
    @Test
    void endsAStreamAsEtcdDoes() {
        Status status = Status.CANCELLED.withDescription("grpc: the client connection is closing");

        assertEquals(
                "{\"error\":{\"grpc_code\":1,\"http_code\":408,\"message\":\"grpc: the client connection is closing\","
                        + "\"http_status\":\"Request Timeout\"}}",
                JsonFailures.inStream(status));
    }

    @Test
    void refusesASingleRequestAsEtcdDoes() {
        Status status = Status.UNAVAILABLE.withDescription("transport is closing");

        assertEquals(
                "{\"error\":\"transport is closing\",\"message\":\"transport is closing\",\"code\":14}",
                JsonFailures.text(status));
    }
}
