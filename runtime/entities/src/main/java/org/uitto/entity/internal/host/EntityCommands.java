package org.uitto.entity.internal.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityCommand.Count;
import org.uitto.entity.EntityCommand.Delete;
import org.uitto.entity.EntityCommand.Erase;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.GetGroups;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityCommand.ListIds;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.rebuild.EntityRecovery.Recover;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.rebuild.RebuildCommand.Export;
import org.uitto.entity.internal.rebuild.RebuildCommand.Inspect;
import org.uitto.entity.internal.rebuild.RebuildCommand.ListEntities;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rebuild;
import org.uitto.entity.internal.rebuild.RebuildCommand.Repair;
import org.uitto.entity.internal.rebuild.RebuildHandler;
import org.uitto.entity.internal.rebuild.RepairHandler;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.routing.SplitCommand.CountSlices;
import org.uitto.entity.internal.routing.SplitCommand.EraseMoved;
import org.uitto.entity.internal.routing.SplitCommand.GetLayout;
import org.uitto.entity.internal.routing.SplitCommand.GetSlices;
import org.uitto.entity.internal.routing.SplitCommand.ListSlices;
import org.uitto.entity.internal.routing.SplitCommand.MoveSlices;
import org.uitto.entity.internal.routing.SplitCommand.ReleaseSlices;
import org.uitto.entity.internal.routing.SplitCommand.UpdateSplit;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.entity.internal.transaction.OpenPart;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.unique.UniqueRequests;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.effect.Decision;

/**
 * Defines each class of {@link EntityCommand}: the entity that it is for, what else the disk store must load for it, and its handler. A
 * definition needs all three, and a command without one is rejected on every store.
 */
public final class EntityCommands {
    private static final EntityCommands ALL = new EntityCommands();

    /**
     * @param id returns the only entity that the command reads or changes; null if there is no such single one
     * @param isRouted whether the router finds the group of that entity. Otherwise the sender chooses the group
     */
    private record Addressee<C>(Function<C, @Nullable String> id, boolean isRouted) {}

    /** Returns the ids of other entities, and the {@link PageQuery pages} of ids, that the handler reads. */
    private interface OtherKeys<C> {
        List<?> of(EntityTypeKey<?> type, EntityTable table, C command);
    }

    private interface Handler<C, Result> {
        Result handle(EntityStateMachine<Object> host, EntityTable table, C command);
    }

    private record Definition<C>(
            Addressee<C> addressee, OtherKeys<C> otherKeys, Handler<C, Decision<EntityEvent, EntityTable>> handler) {}

    private final Map<Class<?>, Definition<Object>> definitions = new HashMap<>();

    private EntityCommands() {
        this.<ShardingEnvelope<Object>>define(
                ShardingEnvelope.class,
                routedTo(ShardingEnvelope::entityId),
                noOtherKeys(),
                EntityStateMachine::onEnvelope);
        this.<ActivationCommand<Object>>define(
                ActivationCommand.class,
                entity(ActivationCommand::entityId),
                noOtherKeys(),
                EntityStateMachine::onActivation);
        this.<Ring<Object>>define(Ring.class, entity(Ring::entityId), noOtherKeys(), EntityStateMachine::onTimer);
        this.<Import<Object>>define(
                Import.class, routedTo(Import::entityId), noOtherKeys(), EntityStateMachine::onImport);
        this.<ForgetImport<Object>>defineEffect(
                ForgetImport.class,
                routedTo(ForgetImport::entityId),
                noOtherKeys(),
                EntityStateMachine::onForgetImport);
        this.<Delete<Object>>defineEffect(
                Delete.class, routedTo(Delete::entityId), noOtherKeys(), EntityStateMachine::onDelete);
        this.<Erase<Object>>defineEffect(
                Erase.class, entity(Erase::entityId), noOtherKeys(), EntityStateMachine::onErase);
        this.<Count<Object>>defineEffect(Count.class, wholeGroup(), noOtherKeys(), EntityStateMachine::onCount);
        this.<GetGroups<Object>>defineEffect(
                GetGroups.class, wholeGroup(), noOtherKeys(), EntityStateMachine::onGetGroups);
        this.<ListIds<Object>>defineEffect(
                ListIds.class,
                wholeGroup(),
                (type, table, command) ->
                        List.of(PageQuery.of(type, table, EntityTypeKey.SLICES, command.after(), command.limit())),
                EntityStateMachine::onListIds);
        this.<ViewRequest<Object>>defineEffect(ViewRequest.class, wholeGroup(), noOtherKeys(), onlyAsRead());
        this.<ExtendedViewRequest<Object>>defineEffect(
                ExtendedViewRequest.class, wholeGroup(), noOtherKeys(), onlyAsRead());
        this.<RangeCommand.Watch<Object>>define(
                RangeCommand.Watch.class, wholeGroup(), noOtherKeys(), EntityStateMachine::onRange);
        this.<RangeCommand.Check<Object>>define(
                RangeCommand.Check.class, wholeGroup(), noOtherKeys(), EntityStateMachine::onRange);
        this.<OpenPart<Object>>define(OpenPart.class, wholeGroup(), noOtherKeys(), EntityStateMachine::onOpen);
        for (Class<?> read : List.of(
                ScanMessage.Open.class,
                ScanMessage.OpenInLog.class,
                ScanMessage.Hold.class,
                ScanMessage.GetRecords.class,
                ScanMessage.ListRecords.class,
                ScanMessage.CountRows.class)) {
            definitions.put(read, Objects.requireNonNull(definitions.get(ViewRequest.class)));
        }
        defineSplits();
        defineMoves();
        defineRebuilds();
        defineUniqueKeys();
    }

    private void defineUniqueKeys() {
        this.<UniqueCommand.Lookup<Object>>define(
                UniqueCommand.Lookup.class,
                wholeGroup(),
                (_, table, command) -> UniqueRequests.readsOf(table, command),
                (host, table, command) -> host.uniqueRequests().onLookup(table, command));
        this.<UniqueCommand.Inspect<Object>>defineEffect(
                UniqueCommand.Inspect.class, wholeGroup(), noOtherKeys(), onlyAsRead());
        this.<UniqueCommand.GetEnforcement<Object>>define(
                UniqueCommand.GetEnforcement.class,
                entity(_ -> ""),
                noOtherKeys(),
                EntityStateMachine::onGetEnforcement);
        // It must not wait for the mailboxes that it releases.
        this.<UniqueCommand.AllowRemoval<Object>>define(
                UniqueCommand.AllowRemoval.class,
                entity(_ -> ""),
                noOtherKeys(),
                (host, table, command) -> host.uniqueRequests().onAllowRemoval(table, command));
        this.<UniqueCommand.Task<Object>>define(
                UniqueCommand.Task.class,
                entity(UniqueCommand.Task::entityId),
                (_, _, command) -> command.reads(),
                (_, table, command) -> command.action().apply(table));
    }

    private void defineSplits() {
        this.<GetLayout<Object>>defineEffect(
                GetLayout.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.splits().onGetLayout(table, command));
        this.<GetSlices<Object>>defineEffect(
                GetSlices.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.splits().onGetSlices(table, command));
        this.<UpdateSplit<Object>>defineEffect(
                UpdateSplit.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.onUpdateSplit(table, command));
        this.<MoveSlices<Object>>defineEffect(
                MoveSlices.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.splits().onMove(table, command));
        this.<ReleaseSlices<Object>>defineEffect(
                ReleaseSlices.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.splits().onRelease(table, command));
        this.<EraseMoved<Object>>defineEffect(
                EraseMoved.class,
                wholeGroup(),
                (_, _, command) -> List.of(command.entityId()),
                (host, table, command) -> host.splits().onEraseMoved(table, command));
        this.<CountSlices<Object>>defineEffect(
                CountSlices.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.splits().onCountSlices(table, command));
        this.<ListSlices<Object>>defineEffect(
                ListSlices.class,
                wholeGroup(),
                (type, table, command) ->
                        List.of(PageQuery.of(type, table, command.endSlice(), command.after(), command.limit())),
                (host, table, command) -> host.splits().onListSlices(table, command));
    }

    private void defineMoves() {
        this.<MoveCommand.Measure<Object>>defineEffect(
                MoveCommand.Measure.class, wholeGroup(), noOtherKeys(), onlyAsRead());
        this.<MoveCommand.SendChunk<Object>>defineEffect(
                MoveCommand.SendChunk.class, wholeGroup(), noOtherKeys(), onlyAsRead());
        this.<MoveCommand.GetProgress<Object>>define(
                MoveCommand.GetProgress.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.moves().onGetProgress(table, command));
        this.<MoveCommand.WriteChunk<Object>>define(
                MoveCommand.WriteChunk.class,
                wholeGroup(),
                noOtherKeys(),
                (host, table, command) -> host.moves().onWriteChunk(table, command));
    }

    private void defineRebuilds() {
        this.<Repair<Object>>defineEffect(
                Repair.class,
                entity(Repair::entityId),
                noOtherKeys(),
                (host, table, command) -> new RepairHandler<>(host.rebuilds()).handle(table, command));
        this.<Rebuild<Object>>defineEffect(
                Rebuild.class,
                entity(Rebuild::entityId),
                noOtherKeys(),
                (host, table, command) -> host.rebuilds().onRebuild(table, command));
        this.<ListEntities<Object>>defineEffect(
                ListEntities.class,
                wholeGroup(),
                (_, table, command) -> table.rangeOrAll().contains(command.slice())
                        ? List.of(RebuildHandler.pageOf(table, command))
                        : List.of(),
                (host, table, command) -> host.rebuilds().onListEntities(table, command));
        this.<Inspect<Object>>defineEffect(
                Inspect.class,
                wholeGroup(),
                (_, _, command) -> List.of(command.entityId()),
                (host, table, command) -> host.rebuilds().onInspect(table, command));
        this.<Export<Object>>defineEffect(
                Export.class,
                wholeGroup(),
                (_, _, command) ->
                        command.selection() instanceof RebuildCommand.States states ? states.entityIds() : List.of(),
                (host, table, command) -> host.rebuilds().onExport(table, command));
        this.<Recover<Object>>defineEffect(
                Recover.class, entity(Recover::entityId), noOtherKeys(), EntityStateMachine::onRecover);
    }

    @SuppressWarnings("unchecked") // A definition is looked up by the class of the command.
    private <C> void define(
            Class<? super C> type,
            Addressee<C> addressee,
            OtherKeys<C> otherKeys,
            Handler<C, Decision<EntityEvent, EntityTable>> handler) {
        definitions.put(type, (Definition<Object>) new Definition<C>(addressee, otherKeys, handler));
    }

    /** Defines a command that calls no handler of an active entity. */
    private <C> void defineEffect(
            Class<? super C> type,
            Addressee<C> addressee,
            OtherKeys<C> otherKeys,
            Handler<C, Effect<EntityEvent, EntityTable>> handler) {
        define(
                type,
                addressee,
                otherKeys,
                (host, table, command) -> host.decide(table, handler.handle(host, table, command)));
    }

    private static <C> Addressee<C> routedTo(Function<C, @Nullable String> id) {
        return new Addressee<>(id, true);
    }

    private static <C> Addressee<C> entity(Function<C, @Nullable String> id) {
        return new Addressee<>(id, false);
    }

    private static <C> Addressee<C> wholeGroup() {
        return new Addressee<>(_ -> null, false);
    }

    private static <C> OtherKeys<C> noOtherKeys() {
        return (_, _, _) -> List.of();
    }

    private static <C> Handler<C, Effect<EntityEvent, EntityTable>> onlyAsRead() {
        return (_, _, command) -> {
            throw new IllegalArgumentException(command.getClass().getSimpleName() + " is only valid as a read");
        };
    }

    static Set<Class<?>> definedClasses() {
        return Set.copyOf(ALL.definitions.keySet());
    }

    /** Returns the id of the only entity that {@code command} reads or changes; null if there is no such single one. */
    static @Nullable String entityOf(Object command) {
        Definition<Object> definition = ALL.definitions.get(command.getClass());
        return definition == null ? null : definition.addressee.id.apply(command);
    }

    /** Returns the id of the entity whose group must get {@code command}; null if its sender chooses the group. */
    public static @Nullable String routingIdOf(Object command) {
        Definition<Object> definition = ALL.definitions.get(command.getClass());
        return definition == null || !definition.addressee.isRouted ? null : definition.addressee.id.apply(command);
    }

    /** Returns what the handler of {@code command} reads besides its {@linkplain #entityOf entity}. */
    static List<?> otherKeysOf(EntityTypeKey<?> type, EntityTable table, Object command) {
        Definition<Object> definition = ALL.definitions.get(command.getClass());
        return definition == null ? List.of() : definition.otherKeys.of(type, table, command);
    }

    @SuppressWarnings("unchecked") // The host and the command have the same type argument.
    static <Command> Decision<EntityEvent, EntityTable> handle(
            EntityStateMachine<Command> host, EntityTable table, EntityCommand<Command> command) {
        Definition<Object> definition = ALL.definitions.get(command.getClass());
        if (definition == null) {
            throw new IllegalArgumentException(
                    command.getClass().getName()
                            + " is not a command of a group of entities. To send a command to an entity, put it in a ShardingEnvelope.");
        }
        return definition.handler.handle((EntityStateMachine<Object>) host, table, command);
    }
}
