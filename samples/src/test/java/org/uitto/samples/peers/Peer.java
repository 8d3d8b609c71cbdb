package org.uitto.samples.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The interface through which a benchmark harness drives each system that it compares. */
interface Peer {
    /** The nodes of a cluster, each with an address and a subfolder of {@code folder}. */
    record Spec(List<String> addresses, Path folder) {
        int nodes() {
            return addresses.size();
        }

        /** Returns the address of a node with {@code offset} added to its port. */
        String address(int node, int offset) {
            String first = addresses.get(node);
            int port = first.lastIndexOf(':') + 1;
            return first.substring(0, port) + (Integer.parseInt(first.substring(port)) + offset);
        }

        Path nodeDir(int node) {
            return folder.resolve(String.valueOf(node));
        }
    }

    /** A client that sends commands. */
    interface Client extends AutoCloseable {
        CompletableFuture<?> submit(byte[] command);

        CompletableFuture<?> read();

        int leader() throws Exception;

        @Override
        void close();
    }

    String name();

    String version();

    void runNode(Spec spec, int node);

    Client connect(Spec spec);
}
