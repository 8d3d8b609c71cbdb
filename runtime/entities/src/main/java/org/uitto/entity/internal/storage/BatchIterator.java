package org.uitto.entity.internal.storage;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** An iterator that reads its elements in batches, when they are needed. Not thread-safe. */
public abstract class BatchIterator<T> implements Iterator<T> {
    private Iterator<T> batch = Collections.emptyIterator();

    /** Returns further elements, possibly none; null at the end, and whenever it is called again. */
    protected abstract @Nullable List<T> nextBatch();

    @Override
    public final boolean hasNext() {
        while (!batch.hasNext()) {
            List<T> next = nextBatch();
            if (next == null) {
                return false;
            }
            batch = next.iterator();
        }
        return true;
    }

    @Override
    public final T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return batch.next();
    }
}
