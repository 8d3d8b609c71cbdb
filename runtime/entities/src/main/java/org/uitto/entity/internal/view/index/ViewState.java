package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.View;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;

/** The state of one view on one replica, apart from its rows. Thread-safe. */
final class ViewState {
    private static final Logger LOG = LoggerFactory.getLogger(ViewState.class);

    final View<?, ?> view;
    final ViewKeys keys;

    /** Incremented after a failure row has become visible. It starts at 1, because the rows may be inherited. */
    final AtomicLong failureCount = new AtomicLong(1);

    /** The value of {@link #failureCount} before the last search that found no failure row. */
    volatile long cleanCount;

    /** The result of the last search, in words. */
    volatile @Nullable String failure;

    /** The first slice whose rows may be incomplete. */
    volatile int builtSlices;

    /** The first slice whose stored rows have not been compared with the function; negative unless a complete view is being checked. */
    volatile int checkedSlices = -1;

    volatile boolean isReady;

    /** Null until a query counts or skips many rows of the disk store. */
    volatile @Nullable StoredRowCounts counts;

    /** Null until a query reads distinct values from the disk store, and after each write. */
    volatile @Nullable SeekCache seeks;

    /** Whether this process, or the one that took its snapshot, has built the view. */
    volatile boolean wasBuilt;

    /** The number of the disk store's last write with a failure row; negative if none. */
    volatile long lastFailedWrite = -1;

    /** Whether this process has computed or checked all stored rows. Rows from the same code are served before that. */
    volatile boolean isChecked;

    /** The running replicas whose function returns other rows, in words. Queries fail while there are any. */
    private final Set<String> differingSources = new ConcurrentSkipListSet<>();

    /** Why the function is known to depend on more than its arguments; null if it is not. Queries then fail. */
    private volatile @Nullable String nondeterminism;

    ViewState(View<?, ?> view) {
        this.view = view;
        this.keys = ViewKeys.of(view);
    }

    /** Records that the function returns other rows than {@code source} has. */
    void onDifference(String source) {
        if (differingSources.add(source)) {
            LOG.error("{} {}. See UittoViewFailed in docs/operate/runbook.md.", view, describeDifference(source));
        }
    }

    /** Records that the function now returns other rows for an unchanged entity than this replica serves. */
    void onChangedRows(String entityId) {
        if (nondeterminism == null) {
            nondeterminism = "is disabled, because its function now returns other rows for the unchanged entity \""
                    + printable(entityId)
                    + "\". It must not depend on the clock, a setting, a random value or the order of a set."
                    + " Put a time into the key, and pass the present time as a bound of the query";
            LOG.error("{} {}. See UittoViewFailed in docs/operate/runbook.md.", view, nondeterminism);
        }
    }

    private static String printable(String entityId) {
        return entityId.replaceAll("\\p{Cntrl}", " ");
    }

    void forgetDifference(String source) {
        differingSources.remove(source);
    }

    boolean hasDifference() {
        return nondeterminism != null || !differingSources.isEmpty();
    }

    Optional<String> difference() {
        return Optional.ofNullable(nondeterminism)
                .or(() -> differingSources.stream().findFirst().map(ViewState::describeDifference));
    }

    private static String describeDifference(String source) {
        return "is disabled, because its function returns other rows than those of " + source
                + ". Raise the version whenever the function changes, and keep it deterministic";
    }

    boolean mayHaveFailures() {
        return failureCount.get() != cleanCount;
    }

    /** Returns why the view is disabled, if some entity has a failure row. Blocks if there is a store. */
    Optional<String> findFailure(RowSource source, KryoCodec codec) {
        return failureRows(source, new byte[0], 1).stream()
                .findFirst()
                .map(row -> "is disabled, because the rows of entity \""
                        + printable(row.entityId()) + "\" cannot be computed: "
                        + reasonIn(row.value(), codec));
    }

    static String reasonIn(StoredValue failure, KryoCodec codec) {
        try {
            return failure.value(codec).toString();
        } catch (KryoSerializationException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns the first failure rows that follow a position. Blocks if there is a store. */
    List<ViewReply.Row> failureRows(RowSource source, byte[] after, int limit) {
        List<ViewReply.Row> rows = new ArrayList<>();
        byte[] from = keys.key(ViewKeys.Kind.FAILURE, ViewKeys.concat(after, (byte) 0));
        source.visit(from, keys.key(ViewKeys.Kind.END), false, true, found -> {
            if (found.isCurrent()) {
                rows.add(new ViewReply.Row(found.position(), found.value().get()));
            }
            return rows.size() < limit;
        });
        return rows;
    }
}
