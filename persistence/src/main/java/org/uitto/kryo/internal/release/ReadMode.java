package org.uitto.kryo.internal.release;

/** Selects the checks of a value that another release may have written. A replica reads its stored data with a {@link VersionListener}. */
public interface ReadMode {
    /** Checks a value against its schemas only. */
    ReadMode PLAIN = new ReadMode() {};

    /**
     * Reads a command, a reply or the row of a query. Its sender may run a release of which this process has no {@link ClassFacts}, so a
     * Jackson value is checked by its content alone.
     */
    ReadMode MESSAGE = new ReadMode() {};
}
