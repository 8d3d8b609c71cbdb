package org.uitto.log;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalizes {@code host:port} addresses for comparison, without DNS lookups. */
final class Addresses {
    private static final Pattern HOST_AND_PORT = Pattern.compile("(.*):([0-9]{1,9})");
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");

    private Addresses() {}

    /** Returns the normal form of {@code address}, which is equal for all spellings of the same address. */
    static String normalize(String address) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        return parts.matches()
                ? normalizeHost(parts.group(1).toLowerCase(Locale.ROOT)) + ":" + Integer.parseInt(parts.group(2))
                : address;
    }

    private static String normalizeHost(String host) {
        if (host.startsWith("[")) {
            return normalizeIpv6(host);
        } else if (IPV4.matcher(host).matches()) {
            return host.replaceAll("\\b0+(?=[0-9])", "");
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return name.equals("localhost") ? "127.0.0.1" : name;
    }

    private static String normalizeIpv6(String host) {
        try {
            InetAddress address =
                    InetAddress.getByName(host); // A host in brackets is parsed as a literal and never looked up.
            return address.isLoopbackAddress() ? "127.0.0.1" : address.getHostAddress();
        } catch (UnknownHostException _) {
            return host;
        }
    }
}
