package org.uitto.internal.registry;

import static org.uitto.format.internal.WireFormat.BOOLEAN;
import static org.uitto.format.internal.WireFormat.FIXED_LONG;
import static org.uitto.format.internal.WireFormat.GROUP;
import static org.uitto.format.internal.WireFormat.NODE;
import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.VAR_LONG;
import static org.uitto.format.internal.WireFormat.constant;
import static org.uitto.format.internal.WireFormat.fields;

import java.util.TreeMap;
import org.uitto.balance.NodesStatus;
import org.uitto.balance.NodesStatus.State;
import org.uitto.format.internal.WireFormat;
import org.uitto.internal.registry.GroupInventory.Listing;
import org.uitto.internal.registry.RegistryMessage.Activity;
import org.uitto.internal.registry.RegistryMessage.GetReplicas;
import org.uitto.internal.registry.RegistryMessage.NodeReport;
import org.uitto.internal.registry.RegistryMessage.NodeState;
import org.uitto.internal.registry.RegistryMessage.Ping;
import org.uitto.internal.registry.RegistryMessage.Replicas;
import org.uitto.internal.registry.RegistryMessage.Update;
import org.uitto.internal.registry.RegistryMessage.Updated;
import org.uitto.internal.registry.ReplicaSummary.Phase;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.Configuration;

/** Serializers of {@link RegistryMessage}; named in {@code uitto.kryo.registrars}. */
public final class RegistryKryoRegistrar implements KryoRegistrar {
    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        WireFormat<?> ref = WireFormat.ref(registrations.actorRefs());
        WireFormat<?> ids = NODE.list(limits, 1);
        WireFormat<NodeRecord> node =
                fields(NodeRecord.class, NODE, TEXT, TEXT.optional(), BOOLEAN, BOOLEAN, BOOLEAN, VAR_LONG);
        WireFormat<Registry> registry = fields(
                Registry.class,
                WireFormat.map(NODE, node, TreeMap::new, limits, 1),
                fields(Registry.InitialMembers.class, VAR_LONG, ids),
                VAR_LONG,
                fields(NodesStatus.Decision.class, VAR_LONG, TEXT).list(limits, 1));
        WireFormat<?> state = fields(NodeState.class, VAR_LONG, BOOLEAN, BOOLEAN, BOOLEAN, FIXED_LONG);
        WireFormat<?> activity = fields(Activity.class, constant(State.class), TEXT);
        WireFormat<?> configuration = WireFormat.bytes(limits).as(Configuration::ofBytes, Configuration::toBytes);
        WireFormat<?> replica =
                fields(ReplicaSummary.class, GROUP, constant(Phase.class), VAR_LONG, configuration.optional());
        registrations.register(Registry.class, 675, registry);
        registrations.register(Ping.class, 676, fields(Ping.class, FIXED_LONG, ref));
        registrations.register(
                NodeReport.class, 677, fields(NodeReport.class, NODE, state, ids, NODE, activity, registry.optional()));
        registrations.register(
                Update.class,
                678,
                fields(Update.class, registry, WireFormat.VAR_INT.list(registrations.limits(), 1), ref));
        registrations.register(Updated.class, 679, fields(Updated.class, TEXT.optional()));
        registrations.register(GetReplicas.class, 680, fields(GetReplicas.class, GROUP.optional(), ref));
        registrations.register(Listing.class, 770, fields(Listing.class, VAR_LONG, ids, GROUP.list(limits, 1)));
        registrations.register(Replicas.class, 681, fields(Replicas.class, replica.list(limits, 1), BOOLEAN));
    }
}
