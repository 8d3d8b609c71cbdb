package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.util.List;
import java.util.function.LongSupplier;
import org.uitto.entity.internal.schedule.CallRunner;
import org.uitto.entity.internal.schedule.ScheduledCall;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;

/** Expands a scheduled call like that of a client. {@link CallRunner#load} names this class. */
final class ScheduledCallRunner implements CallRunner {
    @Override
    public ProcedureCall.Expansion expand(
            ProcedureCall.Source source, String name, ScheduledCall call, List<String> parts, LongSupplier clock)
            throws NotSerializableException {
        TransactionClient client = TransactionClient.ID.apply(source.system());
        Procedure<?> procedure = read(StoredValue.ofBytes(call.procedure(), client.kryo), client.kryo);
        CallRequest request = new CallRequest(
                0,
                procedure.getClass().getName(),
                call.procedure(),
                false,
                parts,
                "",
                0,
                Transact.NO_MARK,
                client.noReplyTo());
        CallExpansion expansion = new CallExpansion(client, request, TransactionKey.NONE, source);
        expansion.writes.calls.startWith(name, call, clock);
        expansion.stored = procedure;
        return expansion.run(reads -> reads);
    }

    /** Fails rather than lose a field that is not {@code @Removed}. */
    private static Procedure<?> read(StoredValue stored, KryoCodec kryo) throws NotSerializableException {

        if (!(stored.value(kryo, ReadMode.PLAIN) instanceof Procedure<?> procedure)) {
            throw new NotSerializableException("its class is no procedure");
        }
        return procedure;
    }
}
