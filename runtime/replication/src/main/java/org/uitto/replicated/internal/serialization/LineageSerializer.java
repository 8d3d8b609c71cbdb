package org.uitto.replicated.internal.serialization;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.Lineage;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;
import org.uitto.replicated.internal.protocol.EventPageWithSender;

/** Writes and reads a lineage, and a page with its origin, as parts of messages. */
final class LineageSerializer {
    /** Without it, a client of Uitto 0.8 omits the histories from merged offsets. */
    private static final int IS_UPGRADED = 1;

    private static final int HAS_VERSIONS = 2;

    private LineageSerializer() {}

    static void write(Output output, Lineage lineage) {
        byte[] bytes = LineageFormat.toBytes(lineage);
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    static Lineage read(Input input, KryoLimits limits) {
        byte[] bytes = input.readBytes(limits.readLength(input));
        return LogLayout.valid(() -> LineageFormat.ofBytes(bytes));
    }

    static void writePage(Output output, EventPageWithSender sourced) {
        sourced.page().write(output);
        write(output, sourced.origin().lineage());
        output.writeBoolean(sourced.origin().isCurrent());
        boolean hasVersions = sourced.versionsHash() != 0;
        output.writeByte(IS_UPGRADED | (hasVersions ? HAS_VERSIONS : 0));
        if (hasVersions) {
            output.writeLong(sourced.versionsHash());
            output.writeVarInt(sourced.versions().length(), true);
            output.writeBytes(sourced.versions().toArrayUnsafe());
        }
    }

    static EventPageWithSender readPage(Input input, KryoLimits limits) {
        EventPage page = EventPage.read(input);
        Lineage lineage = read(input, limits);
        boolean isCurrent = input.readBoolean();
        int flags = input.readByte();
        EventPageSenderInfo origin = new EventPageSenderInfo(lineage, isCurrent);
        return (flags & HAS_VERSIONS) == 0
                ? new EventPageWithSender(page, origin)
                : new EventPageWithSender(
                        page,
                        origin,
                        input.readLong(),
                        ByteString.fromArrayUnsafe(input.readBytes(limits.readLength(input))));
    }
}
