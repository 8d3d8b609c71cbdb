package org.uitto.laboratory.simulate.program;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializes the classes of a {@link Release} with Jackson. It stands in for Pekko's module, which {@code uitto-samples.jar} does not contain. */
final class JsonSerializer extends SerializerWithStringManifest {
    /** Shared by all runs, because Jackson's inspection of the classes is slow. */
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .registerModule(
                    new SimpleModule().addSerializer(new RefWriter()).addDeserializer(ActorRef.class, new RefReader()));

    private final ActorSystem<?> system;
    private final List<Class<?>> classes;

    /** Called by Pekko. */
    JsonSerializer(ExtendedActorSystem classic) {
        this.system = Adapter.toTyped(classic);
        this.classes = Release.of(system).classes();
    }

    @Override
    public int identifier() {
        return 7_001;
    }

    @Override
    public String manifest(Object value) {
        return Integer.toString(classes.indexOf(value.getClass()));
    }

    @Override
    public byte[] toBinary(Object value) {
        try {
            return MAPPER.writer().withAttribute(ActorSystem.class, system).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        try {
            return MAPPER.readerFor(classes.get(Integer.parseInt(manifest)))
                    .withAttribute(ActorSystem.class, system)
                    .readValue(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class RefWriter extends StdSerializer<ActorRef<?>> {
        private static final long serialVersionUID = 1;

        RefWriter() {
            super(ActorRef.class, false);
        }

        @Override
        public void serialize(ActorRef<?> ref, JsonGenerator json, SerializerProvider context) throws IOException {
            ActorSystem<?> system = (ActorSystem<?>) context.getAttribute(ActorSystem.class);
            json.writeString(ActorRefResolver.get(system).toSerializationFormat(ref));
        }
    }

    private static final class RefReader extends JsonDeserializer<ActorRef<?>> {
        @Override
        public ActorRef<?> deserialize(JsonParser json, DeserializationContext context) throws IOException {
            ActorSystem<?> system = (ActorSystem<?>) context.getAttribute(ActorSystem.class);
            return ActorRefResolver.get(system).resolveActorRef(json.getText());
        }
    }
}
