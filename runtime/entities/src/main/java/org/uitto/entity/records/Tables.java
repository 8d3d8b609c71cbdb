package org.uitto.entity.records;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Field;
import org.uitto.entity.Table;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.internal.table.FieldRef;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.internal.table.TableModel;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.KeepEvents;

/**
 * Starts the classes that are annotated with {@link Table}; see {@code docs/reference/tables.md}.
 *
 * <pre>{@code
 * Tables.init(system, Owner.class, Pet.class);
 * BlockingRecords<Pet> pets = Records.of(system, Pet.class).blocking();
 * }</pre>
 */
public final class Tables {
    private Tables() {}

    /**
     * Starts tables, with the {@code View}s and {@code Unique}s in their static fields. Call it on every node and client,
     * with all tables that refer to each other.
     *
     * @throws IllegalArgumentException if a class is no table, or an annotation is invalid. No table is started then
     * @throws ConfigurationException if a class cannot be serialized, or the tables of a reference are not configured for one shared log
     */
    public static void init(ActorSystem<?> system, Class<?>... tables) {
        entities(system, tables).forEach(ClusterSharding.get(system)::init);
    }

    /** Like {@link #init}, but returns the entity types instead of starting them, as {@code EntityTestKit.in} needs them. */
    public static List<Entity<?, ?>> entities(ActorSystem<?> system, Class<?>... tables) {
        List<TableModel> models =
                Stream.of(tables).distinct().map(TableModel::of).toList();
        for (TableModel model : models) {
            KryoCodec.get(system).missingRegistrations(List.of(model.type())).ifPresent(missing -> {
                throw new ConfigurationException(
                        "The records of the table " + model.type().getName() + " cannot be serialized. " + missing);
            });
            model.references()
                    .forEach(reference -> requireOneLog(system.settings().config(), reference));
        }

        TableCatalog catalog = TableCatalog.of(system);
        catalog.add(models);
        return models.stream()
                .<Entity<?, ?>>map(model -> entityOf(model.type(), catalog.involving(model.key())))
                .toList();
    }

    private static void requireOneLog(Config config, Reference reference) {
        String child = reference.child().name();
        String parent = reference.parent().name();
        Optional<String> log = SharedLogSettings.logOf(config, child, 1);
        if (log.isEmpty() || !log.equals(SharedLogSettings.logOf(config, parent, 1))) {
            throw new ConfigurationException("The reference " + reference + " needs " + child + " and " + parent
                    + " in one shared log. Name the same log for both in uitto.entities.shared-log or shared-log-by-type,"
                    + " and use \"uitto move\" for a type that is stored elsewhere.");
        }
    }

    private static <T> Entity<?, ?> entityOf(Class<T> table, List<Reference> references) {
        TableModel model = TableModel.of(table);
        boolean keepsEvents = Optional.ofNullable(table.getAnnotation(KeepEvents.class))
                .map(KeepEvents::value)
                .orElse(false);
        return Entity.of(
                        keyOf(table),
                        context -> keepsEvents
                                ? new TableBehavior.WithHistory<>(context, table)
                                : new TableBehavior<>(context, table))
                .withViews(model.views())
                .withUnique(model.uniques())
                .withUnique(references.stream()
                        .map(reference -> Unique.withoutKeys(model.key(), reference.constraintName()))
                        .toArray(Unique<?>[]::new));
    }

    /**
     * Returns the type key of a table, for its {@code View}s and {@code Unique}s, and for the methods that take no class.
     *
     * @throws IllegalArgumentException if the class is no table, or an annotation is invalid
     */
    @SuppressWarnings("unchecked") // The type stores this class.
    public static <T> EntityTypeKey<RecordCommand<T>> keyOf(Class<T> table) {
        return (EntityTypeKey<RecordCommand<T>>) TableModel.of(table).key();
    }

    /**
     * Returns a field by its name, where no method reference can be used, as in Scala.
     *
     * @throws IllegalArgumentException if the table has no such field
     */
    public static <T> Field<T> field(Class<T> table, String name) {
        return new FieldRef<>(table, name);
    }
}
