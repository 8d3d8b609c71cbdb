package org.uitto.replicated.internal.part;

/** Takes the place of an erased event whose log entry has events of other entities too, so that these keep their offsets. */
public enum Blank {
    INSTANCE
}
