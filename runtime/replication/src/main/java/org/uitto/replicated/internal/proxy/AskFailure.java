package org.uitto.replicated.internal.proxy;

import org.apache.pekko.actor.Status;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.TaggedFields;

/**
 * Fails an ask in another actor system that no proxy waits for any more. It is deserialized as {@link #toStatus}, because Pekko cannot
 * serialize that exception.
 */
public record AskFailure(Rejection reason) implements KryoSerializable {
    /** Returns the message that fails an ask with the exception that a proxy would report. */
    public Status.Failure toStatus() {
        return new Status.Failure(FailureReporter.rejection(reason.toResult(0, 0)));
    }

    /** Layout: the text, and the tagged fields of the code. */
    @SuppressWarnings("unchecked") // What is read is only sent to an ask.
    public static WireFormat<AskFailure> format() {
        WireFormat<?> format = WireFormat.<Object>of(
                (output, value) -> {
                    Rejection written = ((AskFailure) value).reason;
                    WireFormat.TEXT.write(output, written.message());
                    written.code().toFields().write(output);
                },
                input -> {
                    String text = WireFormat.TEXT.read(input);
                    return new AskFailure(new Rejection(ErrorCode.of(TaggedFields.read(input)), text)).toStatus();
                });
        return (WireFormat<AskFailure>) format;
    }
}
