package org.uitto.recovery;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.GroupIdentity;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogLayout;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Outcome;

/** Registers the serializers of {@link RecoveryMessage}. Listed in {@code uitto.kryo.registrars}. */
@InternalApi
public final class RecoveryRegistrar implements KryoRegistrar {
    private static final int BEGIN_AGAIN = 246;
    private static final int JOIN_ANEW = 247;
    private static final int OUTCOME = 248;
    private static final int IDENTIFY = 249;

    /** Called when the actor system starts. */
    public RecoveryRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        ActorRefSerializer refs = registrations.actorRefs();
        registrations.register(BeginAgain.class, BEGIN_AGAIN, new BeginAgainSerializer(registrations.limits(), refs));
        registrations.register(JoinAnew.class, JOIN_ANEW, new JoinAnewSerializer(refs));
        registrations.register(Identify.class, IDENTIFY, new IdentifySerializer(refs));
        registrations.register(Outcome.class, OUTCOME, new OutcomeSerializer());
    }

    private static final class BeginAgainSerializer extends ImmutableSerializer<BeginAgain> {
        private final KryoLimits limits;
        private final ActorRefSerializer refs;

        BeginAgainSerializer(KryoLimits limits, ActorRefSerializer refs) {
            this.limits = limits;
            this.refs = refs;
        }

        @Override
        public void write(Kryo kryo, Output output, BeginAgain order) {
            LogLayout.writeGroup(output, order.group());
            LogLayout.writePosition(output, order.last());
            limits.writeCount(output, order.survivors().size());
            for (Map.Entry<NodeId, String> survivor : order.survivors().entrySet()) {
                LogLayout.writeNode(output, survivor.getKey());
                output.writeString(survivor.getValue());
            }
            refs.writeRef(output, order.replyTo());
        }

        @Override
        public BeginAgain read(Kryo kryo, Input input, Class<? extends BeginAgain> type) {
            var group = LogLayout.readGroup(input);
            var last = LogLayout.readPosition(input);
            SortedMap<NodeId, String> survivors = new TreeMap<>();
            for (int left = limits.readCount(input, 2); left > 0; left--) {
                survivors.put(LogLayout.readNode(input), LogLayout.text(input));
            }
            return new BeginAgain(group, last, survivors, refs.readRef(input));
        }
    }

    private static final class JoinAnewSerializer extends ImmutableSerializer<JoinAnew> {
        private final ActorRefSerializer refs;

        JoinAnewSerializer(ActorRefSerializer refs) {
            this.refs = refs;
        }

        @Override
        public void write(Kryo kryo, Output output, JoinAnew order) {
            LogLayout.writeGroup(output, order.group());
            output.writeLong(order.successor().value());
            refs.writeRef(output, order.replyTo());
        }

        @Override
        public JoinAnew read(Kryo kryo, Input input, Class<? extends JoinAnew> type) {
            var group = LogLayout.readGroup(input);
            return new JoinAnew(group, LogLayout.valid(() -> new GroupIdentity(input.readLong())), refs.readRef(input));
        }
    }

    private static final class IdentifySerializer extends ImmutableSerializer<Identify> {
        private final ActorRefSerializer refs;

        IdentifySerializer(ActorRefSerializer refs) {
            this.refs = refs;
        }

        @Override
        public void write(Kryo kryo, Output output, Identify order) {
            LogLayout.writeGroup(output, order.group());
            refs.writeRef(output, order.replyTo());
        }

        @Override
        public Identify read(Kryo kryo, Input input, Class<? extends Identify> type) {
            return new Identify(LogLayout.readGroup(input), refs.readRef(input));
        }
    }

    private static final class OutcomeSerializer extends ImmutableSerializer<Outcome> {
        @Override
        public void write(Kryo kryo, Output output, Outcome outcome) {
            output.writeString(outcome.trouble());
            output.writeLong(outcome.identity().map(GroupIdentity::value).orElse(0L));
        }

        @Override
        public Outcome read(Kryo kryo, Input input, Class<? extends Outcome> type) {
            String trouble = LogLayout.text(input);
            return new Outcome(
                    trouble,
                    Optional.of(input.readLong()).filter(value -> value != 0).map(GroupIdentity::new));
        }
    }
}
