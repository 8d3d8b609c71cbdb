package org.uitto.entity;

/**
 * How far an entity was imported.
 *
 * @param source what its persistence id begins with: its own id follows
 * @param upTo the number of the last old event that it has had
 * @param isOver whether it has had an event of its own since: then no more old ones may follow
 */
record ImportOffset(String source, long upTo, boolean isOver) {
    /** Has millions share the few sources that there are. */
    ImportOffset {
        source = source.intern();
    }

    ImportOffset over() {
        return new ImportOffset(source, upTo, true);
    }
}
