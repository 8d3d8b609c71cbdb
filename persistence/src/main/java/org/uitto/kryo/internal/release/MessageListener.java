package org.uitto.kryo.internal.release;

import java.util.function.Consumer;

/**
 * A listener for the omissions in a command, a reply or the row of a query. Its sender may run a release of which this process has no
 * {@link ClassFacts}, so a Jackson value is checked by its content alone.
 *
 * @param <Skipped> describes an unknown part of the data; always {@code Omission}, whose package depends on this one
 */
public interface MessageListener<Skipped> extends Consumer<Skipped> {}
