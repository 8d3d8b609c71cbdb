package org.uitto.samples.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** The benchmark adapter, with a node that runs until the test's process exits. */
class UittoPeerTest {
    @Timeout(120)
    @Test
    void runsANodeAndAnswers(@TempDir Path folder) throws Exception {
        Peer.Spec spec = new Peer.Spec(List.of("127.0.0.1:" + LoopbackPorts.one()), folder);
        Peer uitto = new UittoPeer();

        uitto.runNode(spec, 0);
        try (Peer.Client client = uitto.connect(spec)) {
            assertEquals(1L, client.submit(new byte[100]).get());
            assertEquals(1L, client.read().get());
            assertEquals(0, client.leader());
        }
    }
}
