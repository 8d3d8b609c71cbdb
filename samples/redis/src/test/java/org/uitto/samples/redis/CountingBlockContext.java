package org.uitto.samples.redis;

import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/** Counts how often code would release the event loop. */
public final class CountingBlockContext implements BlockContext {
    private int releases;

    @Override
    public <T> T blockOn(Function0<T> thunk, CanAwait permission) {
        releases++;
        return thunk.apply();
    }

    public int releases() {
        return releases;
    }
}
