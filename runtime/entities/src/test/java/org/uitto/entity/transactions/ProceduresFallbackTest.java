package org.uitto.entity.transactions;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The caller runs each procedure, with the same results and refusals as a leader. */
@Tag("thorough")
class ProceduresFallbackTest extends ProceduresTest {
    /** Gives the procedures ids that the nodes lack. */
    @Override
    String clientSettings() {
        AtomicInteger id = new AtomicInteger(3000);
        return Stream.of(ClinicProcedures.class, ProceduresTest.class)
                .flatMap(outer -> Stream.of(outer.getDeclaredClasses()))
                .filter(type -> type.isRecord() && Procedure.class.isAssignableFrom(type))
                .map(type -> "uitto.kryo.registrations.\"" + type.getName() + "\" = " + id.getAndIncrement())
                .collect(Collectors.joining("\n"));
    }

    @Override
    boolean fallsBack() {
        return true;
    }
}
