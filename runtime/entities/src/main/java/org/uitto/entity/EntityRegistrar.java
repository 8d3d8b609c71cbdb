package org.uitto.entity;

import org.uitto.entity.internal.cascade.DeleteBatch;
import org.uitto.entity.internal.cascade.DeleteRecord;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.live.WatchMessage;
import org.uitto.entity.internal.rebuild.HistoryPosition;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.schedule.ScheduledCall;
import org.uitto.entity.internal.storage.CheckpointedEntities;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntitiesSerializer;
import org.uitto.entity.internal.storage.EntityRecordWithTimers;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.entity.internal.storage.NumberedEventSerializer;
import org.uitto.entity.internal.storage.SplitSerializer;
import org.uitto.entity.internal.timers.RepeatedFiring;
import org.uitto.entity.internal.transaction.RangeCommand;
import org.uitto.entity.internal.unique.UniqueCommand;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.machine.CallScheduler;

/**
 * Registers the Kryo serializers for the commands, replies, events and state of the entity host. Named in
 * {@code uitto.kryo.registrars}.
 */
public final class EntityRegistrar implements KryoRegistrar {

    /** Called when the actor system starts. */
    public EntityRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(ShardingEnvelope.class, 220);
        registrations.register(EntityCommand.Delete.class, 221);
        registrations.register(EntityCommand.Count.class, 222);
        registrations.register(EntityCommand.ListIds.class, 223);
        registrations.register(EntityPage.class, 224);
        registrations.register(EntityEvent.Happened.class, EntitiesSerializer.HAPPENED);
        registrations.register(EntityEvent.Deleted.class, 226);
        registrations.register(EntityTable.class, 227, new EntitiesSerializer(registrations.limits()));
        registrations.register(
                EntityRecordWithTimers.class,
                EntitiesSerializer.TIMED_RECORD,
                new EntityRecordWithTimers.Serializer(registrations.limits()));
        registrations.register(EntityEvent.TimersSet.class, 229);
        registrations.register(EntityCommand.Ring.class, 230);
        registrations.register(EntityEvent.Divided.class, 231);
        registrations.register(EntityCommand.GetGroups.class, 232);
        registrations.register(EntityCommand.Import.class, 233);
        registrations.register(OldEvent.class, 234);
        registrations.register(ImportAnswer.class, 235);
        registrations.register(EntityCommand.ForgetImport.class, 236);
        registrations.register(EntityEvent.Imported.class, 237);
        registrations.register(
                NumberedEvent.class,
                EntitiesSerializer.NUMBERED_EVENT,
                new NumberedEventSerializer(registrations.limits()));
        registrations.register(ImportedState.class, 239);
        registrations.register(ScheduledCall.class, 401);
        registrations.register(ScheduledCall.Failure.class, 402);
        registrations.register(CallScheduler.FindCalls.class, 403);
        registrations.register(CallScheduler.FoundCalls.class, 404);
        registrations.register(CheckpointedEntities.class, 560, new CheckpointedEntities.Serializer());
        registrations.register(Split.class, 480, new SplitSerializer(registrations.limits()));
        registrations.register(GroupLayout.class, 481);
        registrations.register(SplitCommand.GetLayout.class, 482);
        registrations.register(SplitCommand.UpdateSplit.class, 483);
        registrations.register(SplitCommand.MoveSlices.class, 484);
        registrations.register(SplitCommand.ReleaseSlices.class, 485);
        registrations.register(SplitCommand.CountSlices.class, 486);
        registrations.register(SplitCommand.ListSlices.class, 487);
        registrations.register(SplitCommand.GetSlices.class, 655);
        registrations.register(SplitCommand.Slices.class, 656);
        registrations.register(EntityEvent.SplitUpdated.class, 488);
        registrations.register(EntityEvent.SlicesMoved.class, 489);
        registrations.register(MoveCommand.Measure.class, 860);
        registrations.register(MoveCommand.Size.class, 861);
        registrations.register(MoveCommand.GetProgress.class, 862);
        registrations.register(MoveCommand.Progress.class, 863);
        registrations.register(MoveCommand.SendChunk.class, 864);
        registrations.register(MoveCommand.Chunk.class, 865);
        registrations.register(MoveCommand.WriteChunk.class, 866);
        registrations.register(EntityEvent.ChunkCopied.class, 867);
        registrations.register(EntityCommand.Erase.class, 490);
        registrations.register(EntityEvent.Erased.class, 491);
        registrations.register(EntityEvent.SlicesReleased.class, 494);
        registrations.register(SplitCommand.EraseMoved.class, 495);
        registrations.register(EntityEvent.HandoverErased.class, 496);
        registrations.register(EntityEvent.Stashed.class, 540, new DurableMailbox.StashedSerializer());
        registrations.register(EntityEvent.Unstashed.class, 541);
        registrations.register(EntityEvent.Remembered.class, 542);
        registrations.register(StartEntity.class, 543);
        registrations.register(RepeatedFiring.class, DurableMailbox.FIRING_KRYO_ID);
        registrations.register(RebuildCommand.ListEntities.class, 551);
        registrations.register(RebuildCommand.Listing.class, 552);
        registrations.register(RebuildCommand.Rebuild.class, 553);
        registrations.register(RebuildCommand.Inspect.class, 554);
        registrations.register(RebuildCommand.Reply.class, 555);
        registrations.register(RebuildCommand.Status.class, 556);
        registrations.register(HistoryPosition.class, 557);
        registrations.register(ViewPage.class, 350);
        registrations.register(ViewRow.class, 351);
        registrations.register(Key.class, 352);
        registrations.register(ViewRequest.class, 900);
        registrations.register(ViewReply.class, 901, new ViewReply.Serializer(registrations.limits()));
        registrations.register(ExtendedViewRequest.class, 902);
        registrations.register(UniqueCommand.Lookup.class, 910);
        registrations.register(UniqueCommand.Owner.class, 911);
        registrations.register(UniqueCommand.Inspect.class, 912);
        registrations.register(UniqueCommand.Listing.class, 913);
        registrations.register(UniqueCommand.AllowRemoval.class, 914);
        registrations.register(UniqueCommand.GetEnforcement.class, 915);
        registrations.register(UniqueCommand.Enforcement.class, 916);
        registrations.register(RangeCommand.Watch.class, 815);
        registrations.register(RangeCommand.Mark.class, 816);
        registrations.register(RangeCommand.Check.class, 817);
        registrations.register(RangeCommand.Selection.class, 818);
        registrations.register(RangeCommand.Changed.class, 819);
        registrations.register(WatchMessage.Caller.class, 370);
        registrations.register(WatchMessage.Notice.class, 371);
        registrations.register(WatchMessage.Receipt.class, 372);
        registrations.register(WatchMessage.Refusal.class, 373);
        registrations.register(WatchMessage.Check.class, 374);
        registrations.register(WatchMessage.Checked.class, 375);
        registrations.register(WatchMessage.AnnounceCommits.class, 376);
        registrations.register(RebuildCommand.Export.class, 890);
        registrations.register(RebuildCommand.States.class, 891);
        registrations.register(RebuildCommand.EventRange.class, 892);
        registrations.register(RebuildCommand.Chunk.class, 893);
        registrations.register(RebuildCommand.Rows.class, 894);
        registrations.register(RebuildCommand.Repair.class, 895);
        registrations.register(RebuildCommand.RepairReply.class, 896);
        registrations.register(ScanMessage.Open.class, 970);
        registrations.register(ScanMessage.Opened.class, 971);
        registrations.register(ScanMessage.Selection.class, 972);
        registrations.register(ScanMessage.Format.class, 973);
        registrations.register(ScanMessage.Fetch.class, 974);
        registrations.register(ScanMessage.Chunk.class, 975);
        registrations.register(ScanMessage.End.class, 976);
        registrations.register(ViewRange.class, 977);
        registrations.register(Column.class, 978);
        registrations.register(ScanMessage.StatePage.class, 979);
        registrations.register(ScanMessage.GetRecords.class, 980);
        registrations.register(ScanMessage.ListRecords.class, 981);
        registrations.register(ScanMessage.CountRows.class, 982);
        registrations.register(ScanMessage.Listed.class, 983);
        registrations.register(DeleteRecord.class, 330);
        registrations.register(DeleteBatch.class, 331);
        registrations.register(DeleteBatch.Planned.class, 332);
        registrations.register(
                entityRefClass(),
                499,
                new EntityRefSerializer(registrations.actorRefs().system()));
    }

    @SuppressWarnings("unchecked") // A class literal has no type arguments.
    private static Class<EntityRef<?>> entityRefClass() {
        return (Class<EntityRef<?>>) (Class<?>) EntityRef.class;
    }
}
