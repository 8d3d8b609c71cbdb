package org.uitto.entity.internal.view;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.view.EntityRows.Origin;
import org.uitto.entity.internal.view.ViewKeys.Kind;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;

/** Calls the functions of an entity type's views. One that fails yields a {@link Kind#FAILURE} row, and never an exception. Thread-safe. */
public final class ViewFunctions {
    private static final Logger LOG = LoggerFactory.getLogger(ViewFunctions.class);
    private static final int MAX_LOGGED = 3;
    private static final int MAX_FAILURE_CHARS = 600;
    private static final int MAX_BYTES_PER_ENTITY = 4 << 20;

    /** One byte numbers an entity's rows with the same key. */
    private static final int MAX_ROWS_PER_KEY = 100;

    private static final Comparator<View.Row<RestingValue>> ROW_ORDER =
            Comparator.<View.Row<RestingValue>, Key>comparing(View.Row::key)
                    .thenComparing(View.Row::value, RestingValue::compareBytes);

    private final List<View<?, ?>> views;
    private final List<ViewKeys> keys;

    /** The indexes of the views, in the order of their keys. */
    private final int[] order;

    private final KryoCodec codec;
    private final LosslessClasses lossless;
    private final Function<String, ReplicatedBehavior<?, ?, ?>> behaviors;
    private final AtomicInteger loggedCount = new AtomicInteger();

    /** @param behaviors creates a behavior that receives no command, on any thread */
    public ViewFunctions(
            List<View<?, ?>> views, KryoCodec codec, Function<String, ReplicatedBehavior<?, ?, ?>> behaviors) {
        this.views = views;
        this.keys = views.stream().map(ViewKeys::of).toList();
        this.order = IntStream.range(0, views.size())
                .boxed()
                .sorted(Comparator.comparing(i -> keys.get(i).id(), Integer::compareUnsigned))
                .mapToInt(i -> i)
                .toArray();
        this.codec = codec;
        this.lossless = new LosslessClasses(codec);
        this.behaviors = behaviors;
    }

    public List<View<?, ?>> views() {
        return views;
    }

    public KryoCodec codec() {
        return codec;
    }

    public ViewFunctions only(View<?, ?> view) {
        return new ViewFunctions(List.of(view), codec, behaviors);
    }

    /**
     * Returns the rows of an entity.
     *
     * @param withState calls a function with a state whose changes no other call sees
     */
    public EntityRows rowsOf(String entityId, Function<Function<Object, Object>, Object> withState) {
        return collect(entityId, withState).result(Origin.OTHER);
    }

    /** Like {@link #rowsOf}, for a plain record, whose state is its value and is stored without an adapter. */
    public EntityRows rowsOfRecord(
            String entityId, Class<?> valueClass, Function<Function<Object, Object>, Object> withState) {
        return collect(entityId, withState)
                .result(lossless.contains(valueClass) ? Origin.LOSSLESS_VALUE : Origin.OTHER);
    }

    @SuppressWarnings("unchecked") // A function throws a ClassCastException for another state.
    private Collector collect(String entityId, Function<Function<Object, Object>, Object> withState) {
        Collector rows = new Collector(entityId);
        for (int i : order) {
            try {
                View<Object, Object> view = (View<Object, Object>) views.get(i);
                rows.add(keys.get(i), (List<View.Row<Object>>)
                        withState.apply(state -> state == null ? List.of() : view.rowsOf(entityId, state)));
            } catch (Throwable thrown) {
                Throwable cause = ApplicationExceptionPolicy.contain(thrown);
                if (cause instanceof ViewLimitException) {
                    rows.exceededLimit = views.get(i) + " cannot have the rows of entity \"" + entityId + "\". "
                            + cause.getMessage();
                } else if (loggedCount.get() < MAX_LOGGED) {
                    loggedCount.incrementAndGet();
                    LOG.warn("The function of {} failed for entity {}", views.get(i), entityId, cause);
                }
                rows.addFailure(keys.get(i), cause instanceof ViewLimitException ? cause.getMessage() : cause);
            }
        }
        return rows;
    }

    /** Returns the rows of a state in its stored form. */
    public EntityRows rowsOfStored(String entityId, Callable<RestingValue> stored) {
        List<Object> copies = new ArrayList<>(views.size());
        try {
            var runner = HandlerRunner.ofEntity(behaviors.apply(entityId));
            RestingValue state = stored.call();
            Object first = runner.fromSnapshot(codec.wake(state));
            boolean isShared = views.size() == 1 || HandlerRunner.isImmutable(first);
            copies.add(first);
            while (copies.size() < views.size()) {
                copies.add(isShared ? first : runner.fromSnapshot(codec.wake(state)));
            }
        } catch (Throwable e) {
            return failed(entityId, "its state cannot be loaded: " + ApplicationExceptionPolicy.describe(e));
        }
        return collect(entityId, function -> function.apply(copies.removeFirst()))
                .result(Origin.STORED_FORM);
    }

    /** Returns the rows of an entity whose state is unknown. */
    public EntityRows failed(String entityId, String reason) {
        Collector rows = new Collector(entityId);
        for (int i : order) {
            rows.addFailure(keys.get(i), reason);
        }
        return rows.result(Origin.OTHER);
    }

    /** Returns the rows of a state as a query would, for a test kit. Throws if they would disable the view. */
    public static <State, Value> List<ViewRow<Value>> inspect(
            View<State, Value> view, String entityId, @Nullable State state, KryoCodec codec) {
        List<ViewRow<Value>> rows = new ArrayList<>();
        try {
            for (var row : serialize(state == null ? List.of() : view.rowsOf(entityId, state), codec)) {
                @SuppressWarnings("unchecked") // A copy has the class of its original.
                Value copy = (Value) codec.wake(row.value());
                rows.add(new ViewRow<>(entityId, row.key(), copy));
            }
        } catch (KryoSerializationException e) {
            throw new IllegalArgumentException(view + " cannot store a value: " + e.getMessage(), e);
        }
        return rows;
    }

    /** Also sorts the rows, because a function that iterates over a set returns them in another order in each JVM. */
    @SuppressWarnings("ReferenceEquality") // Equal values may be serialized differently.
    private static List<View.Row<RestingValue>> serialize(List<? extends View.Row<?>> rows, KryoCodec codec)
            throws KryoSerializationException {
        List<View.Row<RestingValue>> serialized = new ArrayList<>(rows.size());
        int totalBytes = 0;
        Object previous = null;
        for (View.Row<?> row : rows) {
            RestingValue bytes = row.value() == previous ? serialized.getLast().value() : codec.rest(row.value());
            previous = row.value();
            if (bytes.lengthBytes() > View.MAX_VALUE_BYTES) {
                throw new ViewLimitException("The value of a row", bytes.lengthBytes(), View.MAX_VALUE_BYTES, "bytes");
            }
            serialized.add(View.row(row.key(), bytes));
            totalBytes += row.key().toBytes().length + bytes.lengthBytes();
            if (totalBytes > MAX_BYTES_PER_ENTITY) {
                throw new ViewLimitException("The entity", totalBytes, MAX_BYTES_PER_ENTITY, "or more bytes of rows");
            }
        }
        serialized.sort(ROW_ORDER);
        for (int i = MAX_ROWS_PER_KEY; i < serialized.size(); i++) {
            if (serialized
                    .get(i)
                    .key()
                    .equals(serialized.get(i - MAX_ROWS_PER_KEY).key())) {
                throw new ViewLimitException(
                        "The entity", MAX_ROWS_PER_KEY + 1, MAX_ROWS_PER_KEY, "or more rows with the same key");
            }
        }
        return serialized;
    }

    /** Returns a text as the value of a row. */
    public RestingValue valueOf(String text) {
        try {
            return codec.rest(text);
        } catch (KryoSerializationException e) {
            throw new IllegalStateException("A string cannot be serialized", e);
        }
    }

    private final class Collector {
        private final String entityId;
        private final List<byte[]> rowKeys = new ArrayList<>(views.size());
        private final List<RestingValue> values = new ArrayList<>(views.size());
        private @Nullable String exceededLimit;

        Collector(String entityId) {
            this.entityId = entityId;
        }

        /** Adds all rows of a view, or throws and adds none. */
        void add(ViewKeys own, List<View.Row<Object>> rows) throws KryoSerializationException {
            Key previous = null;
            int number = 0;
            for (View.Row<RestingValue> row : serialize(rows, codec)) {
                number = row.key().equals(previous) ? number + 1 : 0;
                previous = row.key();
                rowKeys.add(own.rowKey(Kind.ROW, row.key().toBytes(), entityId, number));
                values.add(shared(row.value()));
            }
        }

        /** Rows of an entity often have the same value, also in different views. The heap then holds it once. */
        private RestingValue shared(RestingValue value) {
            RestingValue last = values.isEmpty() ? value : values.getLast();
            return last.hasBytesOf(value) ? last : value;
        }

        void addFailure(ViewKeys view, @Nullable Object reason) {
            String text = String.valueOf(reason).replaceAll("\\p{Cntrl}", " ");
            values.add(valueOf(text.substring(0, Math.min(text.length(), MAX_FAILURE_CHARS))));
            rowKeys.add(view.rowKey(Kind.FAILURE, new byte[0], entityId, 0));
        }

        EntityRows result(Origin origin) {
            return rowKeys.isEmpty()
                    ? EntityRows.NONE
                    : new EntityRows(
                            views.getFirst().typeKey().sliceOf(entityId),
                            rowKeys.toArray(byte[][]::new),
                            values.toArray(RestingValue[]::new),
                            exceededLimit,
                            origin);
        }
    }

    /** Returns whether a stored value is what the function has returned now, although its bytes or its schemas may differ. */
    public boolean isSame(StoredValue stored, RestingValue computed) {
        try {
            Object value = stored.value(codec);
            return codec.rest(value).hasBytesOf(computed) || value.equals(codec.wake(computed));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return false;
        }
    }
}
