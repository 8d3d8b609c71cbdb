package org.uitto.testkit.internal.world;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The runnable tasks, each with the incarnation that owns it. Any task can be removed in constant time. */
final class RunQueue {
    private @Nullable Runnable[] tasks = new @Nullable Runnable[64];
    private @Nullable SimulatedNodeIncarnation[] owners = new @Nullable SimulatedNodeIncarnation[64];
    private int size;

    int size() {
        return size;
    }

    void add(Runnable task, @Nullable SimulatedNodeIncarnation owner) {
        if (size == tasks.length) {
            tasks = Arrays.copyOf(tasks, size * 2);
            owners = Arrays.copyOf(owners, size * 2);
        }
        tasks[size] = task;
        owners[size] = owner;
        size++;
    }

    Runnable task(int index) {
        Runnable task = tasks[index];
        if (task == null || index >= size) {
            throw new IndexOutOfBoundsException(index);
        }
        return task;
    }

    @Nullable
    SimulatedNodeIncarnation owner(int index) {
        return owners[index];
    }

    /** Removes the task at {@code index}, and moves the last one to its place. */
    void remove(int index) {
        size--;
        tasks[index] = tasks[size];
        owners[index] = owners[size];
        tasks[size] = null;
        owners[size] = null;
    }
}
