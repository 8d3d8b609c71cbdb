package org.uitto.tools.web;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The {@code uitto-web} block of a node's configuration, documented in {@code application.conf}.
 *
 * @param node this node's id
 * @param addresses the web address of each node; a node that is not listed serves no pages
 * @param bindHost the host to bind to, if it differs from the host of this node's address
 * @param origins additional allowed origins
 * @param actions whether the cluster page may perform actions
 */
public record WebSettings(
        String node,
        Map<String, WebAddress> addresses,
        Optional<String> bindHost,
        List<WebAddress> origins,
        boolean actions) {
    private static final String ADDRESSES = "uitto-web.addresses";
    private static final String PUBLIC_URLS = "uitto-web.public-urls";
    private static final String BIND_HOST = "uitto-web.bind-hostname";

    public WebSettings {
        origins = List.copyOf(origins);
        addresses = Collections.unmodifiableMap(new TreeMap<>(addresses));
    }

    /**
     * Reads the settings from {@code config}.
     *
     * @throws SettingsRefused if an address is malformed
     */
    public static WebSettings of(Config config, String node) {
        Map<String, WebAddress> addresses = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> entry : config.getConfig(ADDRESSES).entrySet()) {
            String id = ConfigUtil.splitPath(entry.getKey()).getFirst();
            addresses.put(id, address(entry.getValue()));
        }
        if (config.hasPath(PUBLIC_URLS)) {
            config.getObject(PUBLIC_URLS).forEach((id, url) -> {
                WebAddress direct = addresses.get(id);
                if (direct == null) {
                    throw refusedUrl(
                            url, "belongs to node " + id + ", which is not in " + ADDRESSES + ". Add it there.");
                }
                addresses.put(id, new WebAddress(direct.host(), direct.port(), Optional.of(publicUrl(url))));
            });
        }
        return new WebSettings(
                node,
                addresses,
                Optional.of(config.getString(BIND_HOST)).filter(host -> !host.isEmpty()),
                config.getList("uitto-web.origins").stream()
                        .map(WebSettings::address)
                        .toList(),
                config.getBoolean("uitto-web.actions"));
    }

    private static URI publicUrl(ConfigValue value) {
        String text = String.valueOf(value.unwrapped()).strip().toLowerCase(Locale.ROOT);
        try {
            URI url = new URI(text).parseServerAuthority();
            if (text.matches("https?://[^/?#@]+/?") && url.getPort() != 0 && url.getPort() <= 65535) {
                int port = url.getPort() == WebAddress.defaultPort(url) ? -1 : url.getPort();
                return new URI(url.getScheme(), null, url.getHost(), port, null, null, null);
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw refusedUrl(
                value,
                "is not a URL without a path. Give each node a host name or port of its own, such as \"https://a.example.com\".");
    }

    private static SettingsRefused refusedUrl(ConfigValue value, String reason) {
        return new SettingsRefused(
                PUBLIC_URLS + " (" + value.origin().description() + "): \"" + value.unwrapped() + "\" " + reason);
    }

    private static WebAddress address(ConfigValue value) {
        String text = String.valueOf(value.unwrapped());
        return WebAddress.parse(text)
                .orElseThrow(
                        () -> new SettingsRefused("uitto-web (" + value.origin().description() + "): \"" + text
                                + "\" is not an address. Write host:port, such as \"127.0.0.1:7361\". The URL of a proxy belongs in "
                                + PUBLIC_URLS + "."));
    }

    /** Returns all allowed origins. */
    public List<WebAddress> pages() {
        return Stream.concat(addresses.values().stream(), origins.stream()).toList();
    }

    /** Returns this node's web address, if it has one. */
    public Optional<WebAddress> own() {
        return Optional.ofNullable(addresses.get(node));
    }
}
