package org.uitto.replicated.internal.protocol;

/** The part of a replica's recorded class versions that a reader wants with a page of events. Releases before 0.6 send none. */
public enum VersionRequest {
    NONE,
    HASH,
    CONTENT
}
