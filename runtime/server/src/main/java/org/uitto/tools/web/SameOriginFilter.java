package org.uitto.tools.web;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Checks the {@code Host} and {@code Origin} headers, so that a foreign page in the same browser cannot read or control
 * this node's pages. A request without an {@code Origin} is not cross-origin.
 */
public final class SameOriginFilter {
    private final Set<String> hosts;
    private final Set<String> origins;
    private final String policy;

    /**
     * Creates a filter for the server at {@code own}.
     *
     * @param pages the allowed origins
     */
    public SameOriginFilter(WebAddress own, List<WebAddress> pages) {
        this.hosts = new TreeSet<>(own.hostHeaders());
        this.origins = pages.stream().flatMap(WebAddress::origins).collect(Collectors.toCollection(TreeSet::new));
        String connections = origins.stream()
                .flatMap(origin -> Stream.of(origin, origin.replaceFirst("http", "ws")))
                .collect(Collectors.joining(" "));
        this.policy = "default-src 'self'; connect-src 'self' " + connections
                + "; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }

    /** Returns {@code route} behind this filter. */
    public Route around(Route route) {
        return extractRequest(request -> {
            if (!hosts.contains(header(request, "host").orElse(""))) {
                return refused(
                        StatusCodes.MISDIRECTED_REQUEST,
                        "Unknown host " + header(request, "host").orElse("(no host)") + ". This server is " + hosts
                                + "; see uitto-web.addresses and, behind a proxy, uitto-web.public-urls.");
            }
            Optional<String> origin = header(request, "origin");
            if (origin.isPresent() && !origins.contains(origin.get())) {
                return refused(
                        StatusCodes.FORBIDDEN,
                        "Origin " + origin.get() + " is not allowed. The allowed origins are " + origins
                                + "; see uitto-web.addresses and, behind a proxy, uitto-web.public-urls.");
            }
            return respondWithHeaders(headers(origin), () -> route);
        });
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }

    private List<HttpHeader> headers(Optional<String> origin) {
        Stream<HttpHeader> always = Stream.of(
                RawHeader.create("Content-Security-Policy", policy),
                RawHeader.create("X-Content-Type-Options", "nosniff"),
                RawHeader.create("Referrer-Policy", "no-referrer"),
                RawHeader.create("Vary", "Origin"));
        Stream<HttpHeader> forPage = origin.stream().map(page -> RawHeader.create("Access-Control-Allow-Origin", page));
        return Stream.concat(always, forPage).toList();
    }

    private static Route refused(StatusCode status, String reason) {
        return complete(status, reason);
    }
}
