package org.uitto.laboratory.chaos;

import java.util.Optional;

/**
 * The checked part of a store reply.
 *
 * @param ok false if a compare-and-set did not swap
 * @param value the result of a get
 */
record StoreReply(boolean ok, Optional<String> value) {
    static final StoreReply DONE = new StoreReply(true, Optional.empty());
    static final StoreReply NOT_SWAPPED = new StoreReply(false, Optional.empty());

    static StoreReply found(Optional<String> value) {
        return new StoreReply(true, value);
    }

    @Override
    public String toString() {
        return ok ? value.map(found -> "\"" + found + "\"").orElse("ok, nothing") : "not swapped";
    }
}
