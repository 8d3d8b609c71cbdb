package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.events.EntityEventFile.StoredCommand;

/** Selects the events of one part from the pages of a shared log, without their classes. */
final class PartPages {
    private PartPages() {}

    /**
     * Returns the events of {@code part} from {@code firstIndex} on, as a group of its own would have them. If the page shows that some of them were not retained, the result starts
     * after those.
     */
    static EventPage select(EventPage page, String part, long firstIndex, ValueCodec codec) {
        List<StoredCommand> commands = new ArrayList<>();
        AtomicLong startIndex = new AtomicLong(page.firstIndex());
        Output own = new Output(256, -1);
        forEachCommand(page, codec, (index, timeMillis, input, end, schemas) -> {
            own.reset();
            while (index >= firstIndex && input.position() < end && PartFrame.isNext(input)) {
                PartFrame frame = PartFrame.enter(input);
                if (frame.part().equals(part) && frame.isEmpty()) {
                    startIndex.set(index + 1);
                } else if (frame.part().equals(part)) {
                    copy(frame, input, own);
                }
                input.setPosition(frame.end());
            }
            if (own.position() > 0) {
                commands.add(new StoredCommand(index, timeMillis, schemas, ByteString.fromArrayUnsafe(own.toBytes())));
            }
        });
        return EventPageCodec.filled(
                new EventPage(startIndex.get(), page.lastIndex(), 0, ByteString.emptyByteString()),
                commands,
                codec,
                Integer.MAX_VALUE);
    }

    private static void copy(PartFrame frame, Input input, Output output) throws CodecException {
        int blankCount = frame.blankCount(input);
        if (blankCount == 0) {
            output.writeBytes(input.getBuffer(), frame.start(), frame.end() - frame.start());
        }
        for (int i = 0; i < blankCount; i++) {
            PartFrame.begin(output, "");
        }
    }

    static void forEachCommand(EventPage page, ValueCodec codec, EventPageCodec.Visitor visitor) {
        try {
            EventPageCodec.read(page, codec, visitor);
        } catch (CodecException e) {
            throw new IllegalStateException("Cannot read the events from log index " + page.firstIndex(), e);
        }
    }

    /** Returns whether the events of a command, from the position of {@code events} to {@code end}, differ from those in its log entry. Keeps the position. */
    static boolean areChanged(Input events, int end) {
        int start = events.position();
        try {
            while (events.position() < end && PartFrame.isNext(events)) {
                PartFrame frame = PartFrame.enter(events);
                if (frame.isEmpty() || PartFrame.isNext(events)) {
                    return true;
                }
                events.setPosition(frame.end());
            }
            return false;
        } catch (CodecException _) {
            return true;
        } finally {
            events.setPosition(start);
        }
    }
}
