package org.uitto.kryo;

import org.apache.pekko.annotation.InternalApi;

/**
 * Marks a record that Uitto stores on its own disk. It is read regardless of its size, because
 * {@code max-message-bytes} may have been higher when it was written.
 */
@InternalApi
public interface KeptRecord {}
