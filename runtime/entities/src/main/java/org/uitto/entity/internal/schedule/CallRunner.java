package org.uitto.entity.internal.schedule;

import java.io.NotSerializableException;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.internal.part.ProcedureCall;
import scala.collection.immutable.List$;
import scala.reflect.ClassTag$;

/** Runs the procedure of a scheduled call. */
public interface CallRunner {
    /** Loads the implementation, whose package depends on this one. */
    static CallRunner load(ActorSystem<?> system) {
        return system.dynamicAccess()
                .<CallRunner>createInstanceFor(
                        "org.uitto.entity.transactions.ScheduledCallRunner",
                        List$.MODULE$.empty(),
                        ClassTag$.MODULE$.apply(CallRunner.class))
                .get();
    }

    /**
     * Returns the writes of the procedure, together with the removal of its call.
     *
     * @param parts those that it may use; the first of each type counts
     * @throws NotSerializableException if this release cannot read the procedure with all its fields
     */
    ProcedureCall.Expansion expand(
            ProcedureCall.Source source, String name, ScheduledCall call, List<String> parts, LongSupplier clock)
            throws NotSerializableException;
}
