package org.uitto.tools.web;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.uitto.node.Contact;

/**
 * The address at which a node serves its web pages.
 *
 * @param host the host name that browsers or a reverse proxy connect to
 * @param port 1 to 65535
 * @param publicUrl the origin of a reverse proxy in front of this address, as browsers send it: in lower case, and without a default port
 */
public record WebAddress(String host, int port, Optional<URI> publicUrl) {
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost");

    /** Creates an address without a reverse proxy. */
    public WebAddress(String host, int port) {
        this(host, port, Optional.empty());
    }

    /** Parses {@code host:port}; empty if it is malformed. */
    public static Optional<WebAddress> parse(String text) {
        return Contact.parse(text).map(contact -> new WebAddress(contact.host(), contact.port()));
    }

    /** Returns the {@code host:port} forms of this address. The loopback names are equivalent. */
    private List<String> authorities() {
        return LOOPBACK.contains(host)
                ? LOOPBACK.stream().sorted().map(name -> name + ":" + port).toList()
                : List.of(toString());
    }

    /** Returns the values of the {@code Host} header that mean this address. A proxy may add or drop its port. */
    List<String> hostHeaders() {
        Stream<String> proxied = publicUrl.stream()
                .flatMap(url -> Stream.of(
                        url.getHost(), url.getHost() + ":" + (url.getPort() < 0 ? defaultPort(url) : url.getPort())));
        return Stream.concat(authorities().stream(), proxied).toList();
    }

    static int defaultPort(URI url) {
        return url.getScheme().equals("https") ? 443 : 80;
    }

    /** Returns the origins of the pages at this address. */
    Stream<String> origins() {
        return Stream.concat(
                authorities().stream().map(authority -> "http://" + authority),
                publicUrl.stream().map(URI::toString));
    }

    /** Returns the URL for browsers, such as {@code http://127.0.0.1:7361}. */
    public String url() {
        return publicUrl.map(URI::toString).orElse("http://" + this);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
