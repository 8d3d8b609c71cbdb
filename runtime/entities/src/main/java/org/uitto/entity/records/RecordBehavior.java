package org.uitto.entity.records;

import java.lang.reflect.ParameterizedType;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.serialization.SerializationExtension;
import org.uitto.entity.Deletable;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.columns.RowReader;
import org.uitto.entity.records.KeyedUpdate.Commit;
import org.uitto.entity.records.KeyedUpdate.Committed;
import org.uitto.entity.records.KeyedUpdate.Lookup;
import org.uitto.entity.records.KeyedUpdate.Pending;
import org.uitto.entity.records.RecordCommand.CopyDiffers;
import org.uitto.entity.records.RecordCommand.Create;
import org.uitto.entity.records.RecordCommand.Current;
import org.uitto.entity.records.RecordCommand.Delete;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.entity.records.RecordCommand.Replace;
import org.uitto.entity.records.RecordCommand.Replaced;
import org.uitto.entity.records.RecordCommand.Reply;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.KeepEvents;

/**
 * An entity whose state is one record, for use through {@link Records}. A {@link org.uitto.entity.Table} needs none. A subclass only names the record class, so that Uitto can check it:
 *
 * <pre>{@code
 * static final EntityTypeKey<RecordCommand<User>> KEY = RecordBehavior.typeKey("User");
 *
 * sharding.init(Entity.of(KEY, context -> new RecordBehavior<User>(context) {}));
 * }</pre>
 *
 * <p>Views and unique keys receive the record. Snapshots discard its earlier values, unless a named subclass has {@link KeepEvents}.
 *
 * @param <T> the record class
 */
@KeepEvents(false)
public abstract class RecordBehavior<T> extends EventSourcedBehavior<RecordCommand<T>, RecordBehavior.Changed<T>, T>
        implements Deletable<T> {
    private static final ClassValue<Class<?>> RECORD_CLASS = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
            if (type.getGenericSuperclass() instanceof ParameterizedType parent
                    && parent.getRawType() == RecordBehavior.class
                    && parent.getActualTypeArguments()[0] instanceof Class<?> argument) {
                return argument;
            }
            throw new UnknownRecordClassException(type.getName()
                    + " does not name its record class. Extend RecordBehavior directly, as in new RecordBehavior<User>(context) {}, with a class"
                    + " that has no type parameters. A generic helper must take that factory as an argument");
        }
    };

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> typeKey;
    final Class<?> recordClass;

    /**
     * The event of each change.
     *
     * @param value empty for a deletion
     */
    public record Changed<T>(Optional<T> value) implements KryoSerializable {}

    /** {@code init} recognizes it by its enclosing class, and so does not take it for a factory's refusal of an id. */
    private static final class UnknownRecordClassException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnknownRecordClassException(String message) {
            super(message);
        }
    }

    /** Creates the behavior of an entity. */
    protected RecordBehavior(EntityContext<RecordCommand<T>> context) {
        this(context.getSystem(), context.getEntityTypeKey(), context.getEntityId());
    }

    /** Creates a behavior without a context, for {@code EventSourcedBehaviorTestKit}. */
    protected RecordBehavior(ActorSystem<?> system, EntityTypeKey<RecordCommand<T>> typeKey, String id) {
        super(PersistenceId.ofUniqueId(typeKey.persistenceIdOf(id)));
        this.system = system;
        this.typeKey = typeKey;
        this.recordClass = RECORD_CLASS.get(getClass());
    }

    RecordBehavior(EntityContext<RecordCommand<T>> context, Class<T> recordClass) {
        super(PersistenceId.ofUniqueId(context.getEntityTypeKey().persistenceIdOf(context.getEntityId())));
        this.system = context.getSystem();
        this.typeKey = context.getEntityTypeKey();
        this.recordClass = recordClass;
    }

    /** Returns the key of a type of records; see {@link EntityTypeKey} for the name. */
    public static <T extends KryoSerializable> EntityTypeKey<RecordCommand<T>> typeKey(String name) {
        return new EntityTypeKey<>(name);
    }

    @Override
    @SuppressWarnings("NullAway") // An EventSourcedBehavior may have a null state.
    protected final T emptyState() {
        return null;
    }

    @Override
    public final boolean isDeleted(T state) {
        return false;
    }

    @Override
    public final boolean isDeletedWhenNull() {
        return true;
    }

    @Override
    @SuppressWarnings("NullAway") // As for the empty state.
    protected final EventHandler<T, Changed<T>> eventHandler() {
        return (_, changed) -> changed.value().orElse(null);
    }

    @Override
    protected final CommandHandler<RecordCommand<T>, Changed<T>, T> commandHandler() {
        return (state, command) -> handle(Optional.ofNullable(state), command);
    }

    /** Create, Delete and a Replace without conditions must use only the presence of the value; see PlainRecords. */
    private Effect<Changed<T>, T> handle(Optional<T> stored, RecordCommand<T> command) {
        return switch (command) {
            case Get<T> get -> Effect().reply(get.replyTo(), current(stored));
            case Create<T> create ->
                stored.isPresent()
                        ? Effect().reply(create.replyTo(), false)
                        : Effect().persist(changedTo(create.value())).thenReply(create.replyTo(), _ -> true);
            case Delete<T> delete ->
                stored.isEmpty()
                        ? Effect().reply(delete.replyTo(), false)
                        : Effect().persist(new Changed<T>(Optional.empty())).thenReply(delete.replyTo(), _ -> true);
            case Lookup<T> lookup ->
                Effect()
                        .reply(
                                lookup.replyTo(),
                                lookup.isPut()
                                        ? new Pending<>(current(stored))
                                        : pendingIfPresent(stored, current(stored)));
            case Commit<T> commit -> commit(stored, commit);
            case RecordLoad.Describe<T> describe ->
                Effect().reply(describe.replyTo(), RecordLoad.Schema.of(RowReader.of(recordClass)));
            case RecordLoad.Check<T> check ->
                Effect().reply(check.replyTo(), new RowCheck(system, typeKey).run(check, RowReader.of(recordClass)));
            case RecordLoad.Compare<T> compare -> Effect().reply(compare.replyTo(), compare(stored, compare));
            case RecordLoad.Store<T> store -> load(stored, store);
            case Replace<T> replace -> {
                Optional<Reply<T>> conflict = conflict(stored, replace.version(), replace.received());
                yield conflict.isPresent()
                        ? Effect().reply(replace.replyTo(), conflict.get())
                        : Effect().persist(changedTo(replace.value())).thenReply(replace.replyTo(), Replaced::new);
            }
        };
    }

    @SuppressWarnings("unchecked") // The reader builds the record class.
    private Effect<Changed<T>, T> load(Optional<T> stored, RecordLoad.Store<T> store) {
        T value;
        try {
            value = (T) RowReader.of(recordClass).read(store.hash(), store.row());
        } catch (IllegalArgumentException e) {
            return Effect().reply(store.replyTo(), StatusReply.error(String.valueOf(e.getMessage())));
        }
        if (stored.isEmpty()) {
            return Effect().persist(changedTo(value)).thenReply(store.replyTo(), _ -> StatusReply.success(true));
        }
        return Effect()
                .reply(
                        store.replyTo(),
                        isEqual(stored.get(), value)
                                ? StatusReply.success(false)
                                : StatusReply.error(RecordLoad.TAKEN_ID));
    }

    @SuppressWarnings("unchecked") // The reader builds the record class.
    private RecordLoad.Match compare(Optional<T> stored, RecordLoad.Compare<T> compare) {
        if (stored.isEmpty()) {
            return RecordLoad.Match.ABSENT;
        }
        return !compare.row().isEmpty()
                        && isEqual(stored.get(), (T) RowReader.of(recordClass).read(compare.hash(), compare.row()))
                ? RecordLoad.Match.EQUAL
                : RecordLoad.Match.DIFFERENT;
    }

    /** The equals of an ordinary class may compare only some fields, or none. */
    private boolean isEqual(T stored, T value) {
        return ((value instanceof Record || value instanceof scala.Product) && stored.equals(value))
                || Arrays.equals(bytesOf(Optional.of(stored)), bytesOf(Optional.of(value)));
    }

    private Effect<Changed<T>, T> commit(Optional<T> stored, Commit<T> commit) {
        Optional<Reply<T>> conflict = commit.isPut() && stored.isEmpty()
                ? Optional.empty()
                : conflict(stored, commit.version(), commit.received());
        return conflict.isPresent()
                ? Effect().reply(commit.replyTo(), pendingIfPresent(stored, conflict.get()))
                : Effect()
                        .persist(changedTo(commit.value()))
                        .thenReply(
                                commit.replyTo(),
                                after -> commit.digest().isPresent()
                                        ? new Committed<>(
                                                stored.orElse(after),
                                                after,
                                                commit.digest().get())
                                        : new Replaced<>(after));
    }

    /** The absence of the record ends an update, so that is its outcome. */
    private Reply<T> pendingIfPresent(Optional<T> stored, Reply<T> reply) {
        return stored.isPresent() ? new Pending<>(reply) : reply;
    }

    /** Returns the reply to a value that was not computed from a complete copy of the current one; empty if it was. */
    private Optional<Reply<T>> conflict(Optional<T> stored, String version, Optional<T> received) {
        if (stored.isEmpty()
                || !(version.equals(Replace.ANY_VERSION)
                        || current(stored).version().equals(version))) {
            return Optional.of(current(stored));
        } else if (received.isPresent() && !hasSameContents(stored, received)) {
            return Optional.of(new CopyDiffers<>(
                    current(stored), new RecordFields(stored.get().getClass()).paths()));
        }
        return Optional.empty();
    }

    private Changed<T> changedTo(T value) {
        if (!recordClass.isInstance(value)) {
            throw new IllegalArgumentException("This type stores a " + recordClass.getName() + ", not a "
                    + value.getClass().getName() + ". Give each record class a type key with its own name");
        }
        return new Changed<>(Optional.of(value));
    }

    private Current<T> current(Optional<T> stored) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytesOf(stored));
            return new Current<>(stored, HexFormat.of().formatHex(hash, 0, 16));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JDK lacks SHA-256", e);
        }
    }

    /** Ignores the order of the bytes, because a copy of a hash table may have another. {@code equals} would not compare arrays. */
    private boolean hasSameContents(Optional<T> stored, Optional<T> copy) {
        byte[] own = bytesOf(stored);
        byte[] copied = bytesOf(copy);
        Arrays.sort(own);
        Arrays.sort(copied);
        return Arrays.equals(own, copied);
    }

    private byte[] bytesOf(Optional<T> value) {
        return SerializationExtension.get(system)
                .serialize(new Changed<>(value))
                .get();
    }
}
