package org.uitto.log;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Contacts that name one place, however they are written. No name is looked up. */
final class Addresses {
    private static final Pattern FORM = Pattern.compile("(.*):([0-9]{1,9})");
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");

    private Addresses() {}

    /** {@code host:port} in one spelling: equal for contacts that name the same place. */
    static String spelt(String contact) {
        Matcher parts = FORM.matcher(contact);
        return parts.matches()
                ? speltHost(parts.group(1).toLowerCase(Locale.ROOT)) + ":" + Integer.parseInt(parts.group(2))
                : contact;
    }

    private static String speltHost(String host) {
        if (host.startsWith("[")) {
            return speltIpv6(host);
        } else if (IPV4.matcher(host).matches()) {
            return host.replaceAll("\\b0+(?=[0-9])", "");
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return name.equals("localhost") ? "127.0.0.1" : name;
    }

    private static String speltIpv6(String host) {
        try {
            InetAddress address =
                    InetAddress.getByName(host); // Which takes what is in brackets for a number, never for a name.
            return address.isLoopbackAddress() ? "127.0.0.1" : address.getHostAddress();
        } catch (UnknownHostException e) {
            return host;
        }
    }
}
