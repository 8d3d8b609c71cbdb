package org.uitto.replicated.internal.protocol;

import java.util.List;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.replicated.ReplicationException;

/** What became of some commands of a stream, in any order; never travels. */
public record StreamAnswers(List<StreamAnswer> answers) implements NoSerializationVerificationNeeded {
    public StreamAnswers {
        answers = List.copyOf(answers);
    }

    /** What became of one command of a stream. */
    public sealed interface StreamAnswer {
        /** The stream's number of the command. */
        long ticket();
    }

    /** The command has this reply. */
    public record Reply(long ticket, Object reply) implements StreamAnswer {}

    /** The command has no reply, for this reason. */
    public record Failure(long ticket, ReplicationException reason) implements StreamAnswer {}
}
