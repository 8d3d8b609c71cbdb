package org.uitto.kryo;

import org.apache.pekko.annotation.InternalApi;

/**
 * A limit on the serialized size of an object. A larger object is rejected while it is being written, before memory is
 * allocated for the rest.
 *
 * @param maxBytes the maximum size
 * @param setting the setting that defines the limit, such as {@code uitto.proxy.max-command-bytes}
 */
@InternalApi
public record SizeLimit(int maxBytes, String setting) {
    /** Describes the limit, for an error message. */
    public String inWords() {
        return maxBytes + " are allowed (" + setting + ")";
    }
}
