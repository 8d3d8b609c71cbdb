package org.uitto.tools.web;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.access.internal.ListeningHost;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The block {@code uitto-web} of a node's settings, explained in {@code reference.conf}.
 *
 * @param node this node's id
 * @param addresses where each node serves its pages; a node that is not among them serves none
 * @param bindHost where this node listens, if that is not the host of its address
 * @param origins where pages that others serve may ask
 * @param actions whether the page of the cluster may do something
 */
public record WebSettings(
        String node,
        Map<String, WebAddress> addresses,
        Optional<String> bindHost,
        List<WebAddress> origins,
        boolean actions) {
    private static final String ADDRESSES = "uitto-web.addresses";
    private static final String BIND_HOST = "uitto-web.bind-hostname";

    public WebSettings {
        origins = List.copyOf(origins);
        addresses = Collections.unmodifiableMap(new TreeMap<>(addresses));
    }

    /** Of nodes that serve pages to nobody but their own, at the hosts of their addresses, to look at. */
    public WebSettings(String node, Map<String, WebAddress> addresses) {
        this(node, addresses, Optional.empty(), List.of(), false);
    }

    /**
     * The settings in {@code config}.
     *
     * @throws SettingsRefused if an address is of another form
     */
    public static WebSettings of(Config config, String node) {
        Map<String, WebAddress> addresses = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> entry : config.getConfig(ADDRESSES).entrySet()) {
            String id = ConfigUtil.splitPath(entry.getKey()).get(0);
            addresses.put(id, address(entry.getValue()));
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

    private static WebAddress address(ConfigValue value) {
        String text = String.valueOf(value.unwrapped());
        return WebAddress.parse(text)
                .orElseThrow(
                        () -> new SettingsRefused("uitto-web (" + value.origin().description() + "): \"" + text
                                + "\" is no address. Write host:port, such as \"127.0.0.1:7361\"."));
    }

    /** Where the pages are that may ask this node. */
    public List<WebAddress> pages() {
        return Stream.concat(addresses.values().stream(), origins.stream()).toList();
    }

    /** What whoever has set {@code config} so should know, if this node's pages are open to other machines. */
    public Optional<String> opening(Config config) {
        ListeningHost host = new ListeningHost(
                bindHost().or(() -> own().map(WebAddress::host)).orElse("127.0.0.1"));
        if (!host.isOpenToOthers()) {
            return Optional.empty();
        }
        String setting = bindHost().isPresent() ? BIND_HOST : ADDRESSES;
        return Optional.of(
                setting + " (" + config.getValue(setting).origin().description()
                        + "): the pages of this node are open to the network at " + host
                        + ", by plain HTTP and without a login: whoever reaches them reads and writes in the chat, and sees the page of"
                        + " the cluster" + (actions ? ", where they move leadership" : "") + ". Set " + BIND_HOST
                        + " = \"127.0.0.1\", and put a proxy with a login and TLS in front of it, see docs/operate/security.md.");
    }

    /** Where this node serves its pages, if it does. */
    public Optional<WebAddress> own() {
        return Optional.ofNullable(addresses.get(node));
    }
}
