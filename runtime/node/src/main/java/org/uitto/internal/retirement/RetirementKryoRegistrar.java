package org.uitto.internal.retirement;

import static org.uitto.format.internal.WireFormat.GROUP;
import static org.uitto.format.internal.WireFormat.NODE;
import static org.uitto.format.internal.WireFormat.TEXT;
import static org.uitto.format.internal.WireFormat.fields;

import java.util.TreeMap;
import org.uitto.format.internal.WireFormat;
import org.uitto.internal.admin.GetClusterName;
import org.uitto.internal.admin.ListStoredGroups;
import org.uitto.internal.admin.TypePlaces;
import org.uitto.internal.retirement.RetirementMessage.Report;
import org.uitto.internal.retirement.RetirementMessage.Retire;
import org.uitto.internal.retirement.RetirementMessage.Step;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/** Serializers of {@link RetirementMessage}  and of the requests of a census; named in {@code uitto.kryo.registrars}. */
public final class RetirementKryoRegistrar implements KryoRegistrar {
    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(
                Retire.class,
                692,
                fields(
                        Retire.class,
                        GROUP,
                        WireFormat.constant(Step.class),
                        WireFormat.ref(registrations.actorRefs())));
        registrations.register(
                Report.class, 693, fields(Report.class, NODE, GROUP.list(registrations.limits(), 1), TEXT.optional()));
        registrations.register(
                GetClusterName.class, 697, fields(GetClusterName.class, WireFormat.ref(registrations.actorRefs())));
        registrations.register(
                TypePlaces.Get.class, 855, fields(TypePlaces.Get.class, WireFormat.ref(registrations.actorRefs())));
        registrations.register(
                TypePlaces.class,
                856,
                fields(
                        TypePlaces.class,
                        WireFormat.map(GROUP, GROUP, TreeMap::new, registrations.limits(), 2),
                        WireFormat.map(GROUP, TEXT, TreeMap::new, registrations.limits(), 2)));
        registrations.register(
                ListStoredGroups.class,
                696,
                fields(
                        ListStoredGroups.class,
                        GROUP.list(registrations.limits(), 1),
                        WireFormat.BOOLEAN,
                        WireFormat.ref(registrations.actorRefs())));
    }
}
