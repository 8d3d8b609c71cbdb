package org.uitto.replicated.internal.messaging;

import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.VAR_INT;
import static org.uitto.format.internal.WireFormat.VAR_LONG;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.internal.machine.ActorWithRows;
import org.uitto.replicated.internal.machine.Route;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.proxy.AskFailure;

/** Registers the formats of durable messages. Named in {@code uitto.kryo.registrars}. */
public final class MessageKryoRegistrar implements KryoRegistrar {
    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        var ref = WireFormat.ref(registrations.actorRefs());
        var slices = WireFormat.fields(Slices.class, VAR_INT, VAR_INT);
        var numbers = WireFormat.<Long, Long, Map<Long, Long>>map(VAR_LONG, VAR_LONG, TreeMap::new, limits, 2);
        var problem = WireFormat.fields(
                MessageStatus.Problem.class,
                TEXT,
                WireFormat.constant(MessageStatus.Kind.class),
                TEXT,
                TEXT,
                TEXT,
                TEXT);
        registrations.register(RowsChanged.class, RowsChanged.KRYO_ID, RowsChanged.format(limits));
        registrations.register(ActorWithRows.class, 611, new ActorWithRows.Serializer());
        add(
                registrations,
                MessageCommand.Deliver.class,
                612,
                TEXT,
                slices,
                slices,
                numbers,
                numbers,
                WireFormat.bytes(limits).list(limits, 1),
                ref);
        add(registrations, MessageCommand.GetRoutes.class, 613, ref);
        add(
                registrations,
                MessageCommand.Routes.class,
                614,
                WireFormat.fields(Route.class, TEXT, slices).list(limits, 3));
        add(registrations, MessageCommand.Pause.class, 615, VAR_LONG, VAR_LONG, ref);
        add(registrations, MessageCommand.Resume.class, 616, VAR_LONG, ref);
        add(registrations, MessageCommand.GetStatus.class, 617, VAR_INT, ref);
        add(registrations, MessageCommand.RetryOrDiscard.class, 618, TEXT.optional(), WireFormat.BOOLEAN, ref);
        add(registrations, MessageCommand.Discard.class, 690, TEXT.optional(), TEXT, ref);
        add(registrations, MessageCommand.ForgetPeer.class, 691, TEXT, WireFormat.BOOLEAN, TEXT, ref);
        add(
                registrations,
                MessageStatus.class,
                619,
                VAR_INT,
                VAR_INT,
                VAR_INT,
                VAR_INT,
                VAR_LONG.as(Duration::ofMillis, Duration::toMillis),
                WireFormat.BOOLEAN,
                problem.list(limits, 6));
        add(registrations, MessageCommand.GetPeers.class, 620, TEXT, ref);
        add(registrations, MessageCommand.Peers.class, 621, TEXT.list(limits, 1), WireFormat.BOOLEAN);
        add(registrations, MessageCommand.EraseCopies.class, 622, TEXT, TEXT, slices, ref);
        add(registrations, MessageCommand.CopiesErased.class, 623, TEXT, ref);
        add(registrations, MessageCommand.Delivered.class, 624, WireFormat.BOOLEAN, TEXT.list(limits, 1));
        add(registrations, MessageCommand.Probe.class, 625, TEXT, ref);
        add(registrations, MessageCommand.GetContent.class, 771, TEXT, TEXT, ref);
        add(registrations, MessageCommand.Content.class, 772, WireFormat.bytes(limits), TEXT);
        registrations.register(AskFailure.class, 626, AskFailure.format());
    }

    private static <R extends Record> void add(
            KryoRegistrations registrations, Class<R> type, int id, WireFormat<?>... components) {
        registrations.register(type, id, WireFormat.fields(type, components));
    }
}
