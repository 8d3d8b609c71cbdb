package org.uitto.laboratory.chaos;

import java.util.Locale;

/**
 * An operation on the store.
 *
 * @param value the value to put, append or set; otherwise empty
 * @param expected the expected value of a compare-and-set; otherwise empty
 */
record StoreOperation(Verb verb, String key, String value, String expected) {
    enum Verb {
        GET,
        PUT,
        APPEND,
        CAS,
        DELETE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Override
    public String toString() {
        return verb + " " + key + (verb == Verb.CAS ? " " + expected : "") + (value.isEmpty() ? "" : " " + value);
    }
}
