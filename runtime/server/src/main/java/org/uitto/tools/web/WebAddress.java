package org.uitto.tools.web;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.node.Contact;

/**
 * The address at which a node serves its web pages.
 *
 * @param host the host name that browsers use
 * @param port 1 to 65535
 */
public record WebAddress(String host, int port) {
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost");

    /** Parses {@code host:port}; empty if it is malformed. */
    public static Optional<WebAddress> parse(String text) {
        return Contact.parse(text).map(contact -> new WebAddress(contact.host(), contact.port()));
    }

    /** Returns the {@code host:port} forms of this address. The loopback names are equivalent. */
    List<String> authorities() {
        return LOOPBACK.contains(host)
                ? LOOPBACK.stream().sorted().map(name -> name + ":" + port).toList()
                : List.of(toString());
    }

    /** Returns the URL, such as {@code http://127.0.0.1:7361}. */
    public String url() {
        return "http://" + this;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
