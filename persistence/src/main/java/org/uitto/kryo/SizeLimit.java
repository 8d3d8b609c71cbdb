package org.uitto.kryo;

import org.apache.pekko.annotation.InternalApi;

/**
 * How large an object may be as bytes. One that is larger is refused while it is written, before there is memory for the rest of it.
 *
 * @param maxBytes the most bytes
 * @param setting who says so, such as {@code uitto.proxy.max-command-bytes}
 */
@InternalApi
public record SizeLimit(int maxBytes, String setting) {
    /** The limit in words, for whoever has something larger. */
    public String inWords() {
        return maxBytes + " are allowed (" + setting + ")";
    }
}
