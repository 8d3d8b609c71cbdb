package org.uitto.tools.journal;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.EncodedEvent;
import org.uitto.log.LogMutation;
import org.uitto.log.store.LogMutations;
import scala.util.Try;

/**
 * Decodes the journal events of a Raft log to text. The serializers need an actor system, which is started for the
 * first candidate event, with Uitto's defaults and regardless of the user's settings.
 */
final class RaftLogText implements AutoCloseable {
    private static final int KRYO = 710;

    private @Nullable Decoder decoder;

    private record Decoder(ActorSystem system, Serialization serialization, String manifest) {
        static Decoder start() {
            ActorSystem system = ActorSystem.create(
                    "journal-dump",
                    ConfigFactory.parseString("pekko { loglevel = OFF, stdout-loglevel = OFF, daemonic = on }")
                            .withFallback(ConfigFactory.defaultReference()));
            Serialization serialization = SerializationExtension.get(system);
            LogMutations example = new LogMutations(List.of(new LogMutation.Started(1, 0)));
            Serializer serializer = serialization.findSerializerFor(example);
            return new Decoder(system, serialization, Serializers.manifestFor(serializer, example));
        }
    }

    /** Returns the mutations in the event; empty if it is not a readable Raft log event. */
    Optional<String> of(EncodedEvent.Content payload) {
        if (payload.serializerId() != KRYO) {
            return Optional.empty();
        }
        if (decoder == null) {
            decoder = Decoder.start();
        }
        if (!decoder.manifest.equals(payload.manifest())) {
            return Optional.empty();
        }
        Try<Object> read =
                decoder.serialization.deserialize(payload.toArray(), payload.serializerId(), payload.manifest());
        return read.isSuccess() && read.get() instanceof LogMutations log
                ? Optional.of(log.mutations().toString())
                : Optional.empty();
    }

    @Override
    public void close() {
        if (decoder != null) {
            decoder.system.terminate();
        }
    }
}
