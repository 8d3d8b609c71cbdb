package org.uitto.tools.web;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractUri;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathEnd;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.pathSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.redirect;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves the static files of a page from the jar. */
public final class WebFiles {
    private static final Set<String> SHARED = Set.of("tokens.css", "icon.svg");

    private WebFiles() {}

    /**
     * Serves the files {@code names} of {@code folder}, and {@code index.html} for the folder itself.
     *
     * @param folder a folder in the resource folder {@code web}, such as {@code chat}
     */
    public static Route of(String folder, List<String> names) {
        Route index = file(folder, "index.html");
        List<Route> routes = new ArrayList<>();
        for (String name : names) {
            routes.add(path(name, () -> file(SHARED.contains(name) ? "shared" : folder, name)));
        }
        // The location is relative, because a reverse proxy has another scheme and host.
        routes.add(pathEnd(() ->
                extractUri(uri -> redirect(uri.toRelative().path(uri.path() + "/"), StatusCodes.FOUND))));
        return get(() -> concat(pathSingleSlash(() -> index), routes.toArray(Route[]::new)));
    }

    /** Redirects the root path to {@code page}. */
    public static Route redirectRootTo(String page) {
        return pathEndOrSingleSlash(() -> get(() -> redirect(Uri.create(page), StatusCodes.FOUND)));
    }

    private static Route file(String folder, String name) {
        String resource = "/web/" + folder + "/" + name;
        try (InputStream input = WebFiles.class.getResourceAsStream(resource)) {
            byte[] bytes = Objects.requireNonNull(input, resource).readAllBytes();
            return complete(HttpResponse.create()
                    .withEntity(HttpEntities.create(type(name), bytes))
                    .addHeader(RawHeader.create("Cache-Control", "no-cache")));
        } catch (IOException e) {
            throw new UncheckedIOException(resource + " can't be read", e);
        }
    }

    private static ContentType type(String name) {
        if (name.endsWith(".html")) {
            return ContentTypes.TEXT_HTML_UTF8;
        } else if (name.endsWith(".css")) {
            return MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8);
        } else if (name.endsWith(".js")) {
            return MediaTypes.APPLICATION_JAVASCRIPT.toContentType(HttpCharsets.UTF_8);
        }
        return MediaTypes.IMAGE_SVG_XML.toContentType();
    }
}
