package org.uitto.wire;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.Quiescent;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogLayout;
import org.uitto.node.Contact;
import org.uitto.node.GroupDirectory.Groups;
import org.uitto.node.GroupDirectory.ListGroups;
import org.uitto.node.NodeHub.ClockMessage;
import org.uitto.node.NodeHub.Merged;
import org.uitto.node.NodeHub.QuiescentGroup;
import org.uitto.node.NodeHub.QuiescentGroups;
import org.uitto.node.NodeHub.QuiescentGroupsHeard;
import org.uitto.node.NodeHub.StillQuiescent;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** Registers the Kryo serializers for the messages between nodes. Named in {@code uitto.kryo.registrars}. */
@InternalApi
public final class WireRegistrar implements KryoRegistrar {
    private static final int PEER_ENVELOPE = 110;
    private static final int MERGED = 111;
    private static final int LIST_GROUPS = 112;
    private static final int GROUPS = 113;
    private static final int QUIESCENT_GROUPS = 114;
    private static final int STILL_QUIESCENT = 115;
    private static final int QUIESCENT_GROUPS_HEARD = 116;
    private static final int CLOCK_MESSAGE = 119;
    private static final int MIN_ENVELOPE_BYTES = 19;
    private static final int MIN_QUIESCENT_GROUP_BYTES = 4;

    /** Called when the actor system starts. */
    public WireRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        registrations.register(PeerEnvelope.class, PEER_ENVELOPE, new PeerEnvelopeSerializer(limits));
        registrations.register(Merged.class, MERGED, new MergedSerializer(limits));
        registrations.register(QuiescentGroups.class, QUIESCENT_GROUPS, new QuiescentGroupsSerializer(limits));
        registrations.register(StillQuiescent.class, STILL_QUIESCENT, new StillQuiescentSerializer());
        registrations.register(
                QuiescentGroupsHeard.class, QUIESCENT_GROUPS_HEARD, new QuiescentGroupsHeardSerializer(limits));
        registrations.register(ClockMessage.class, CLOCK_MESSAGE, new ClockMessageSerializer(limits));
        registrations.register(ListGroups.class, LIST_GROUPS, new ListGroupsSerializer(registrations.actorRefs()));
        registrations.register(Groups.class, GROUPS, new GroupsSerializer(limits));
    }

    private static final class PeerEnvelopeSerializer extends ImmutableSerializer<PeerEnvelope> {
        private final KryoLimits limits;

        PeerEnvelopeSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, PeerEnvelope envelope) {
            EnvelopeCodec.write(output, limits, envelope);
        }

        @Override
        public PeerEnvelope read(Kryo kryo, Input input, Class<? extends PeerEnvelope> type) {
            return EnvelopeCodec.read(input, limits);
        }
    }

    private static final class MergedSerializer extends ImmutableSerializer<Merged> {
        private final KryoLimits limits;

        MergedSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, Merged merged) {
            limits.writeCount(output, merged.envelopes().size());
            merged.envelopes().forEach(envelope -> EnvelopeCodec.write(output, limits, envelope));
        }

        @Override
        public Merged read(Kryo kryo, Input input, Class<? extends Merged> type) {
            int count = limits.readCount(input, MIN_ENVELOPE_BYTES);
            List<PeerEnvelope> envelopes = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                envelopes.add(EnvelopeCodec.read(input, limits));
            }
            return new Merged(envelopes);
        }
    }

    private static void writeContact(Output output, Contact contact) {
        output.writeString(contact.toString());
    }

    private static Contact readContact(Input input) {
        String text = LogLayout.text(input);
        return Contact.parse(text).orElseThrow(() -> new KryoException("Invalid node address: " + text));
    }

    private static final class QuiescentGroupsSerializer extends ImmutableSerializer<QuiescentGroups> {
        private final KryoLimits limits;

        QuiescentGroupsSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, QuiescentGroups keepAlive) {
            writeContact(output, keepAlive.from());
            writeContact(output, keepAlive.to());
            output.writeLong(keepAlive.version());
            output.writeVarInt(keepAlive.total(), true);
            limits.writeCount(output, keepAlive.part().size());
            for (QuiescentGroup each : keepAlive.part()) {
                LogLayout.writeGroup(output, each.group());
                LogLayout.writeNode(output, each.quiescent().leader());
                output.writeVarLong(each.quiescent().term(), true);
                output.writeVarLong(each.quiescent().lastIndex(), true);
            }
        }

        @Override
        public QuiescentGroups read(Kryo kryo, Input input, Class<? extends QuiescentGroups> type) {
            Contact from = readContact(input);
            Contact to = readContact(input);
            long version = input.readLong();
            int total = input.readVarInt(true);
            int count = limits.readCount(input, MIN_QUIESCENT_GROUP_BYTES);
            List<QuiescentGroup> part = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                GroupId group = LogLayout.readGroup(input);
                NodeId leader = LogLayout.readNode(input);
                part.add(new QuiescentGroup(
                        group, new Quiescent(leader, input.readVarLong(true), input.readVarLong(true))));
            }
            return new QuiescentGroups(from, to, version, total, part);
        }
    }

    private static final class StillQuiescentSerializer extends ImmutableSerializer<StillQuiescent> {
        @Override
        public void write(Kryo kryo, Output output, StillQuiescent keepAlive) {
            writeContact(output, keepAlive.from());
            writeContact(output, keepAlive.to());
            output.writeLong(keepAlive.version());
        }

        @Override
        public StillQuiescent read(Kryo kryo, Input input, Class<? extends StillQuiescent> type) {
            return new StillQuiescent(readContact(input), readContact(input), input.readLong());
        }
    }

    private static final class QuiescentGroupsHeardSerializer extends ImmutableSerializer<QuiescentGroupsHeard> {
        private final KryoLimits limits;

        QuiescentGroupsHeardSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, QuiescentGroupsHeard ack) {
            writeContact(output, ack.at());
            output.writeLong(ack.version());
            output.writeBoolean(ack.known());
            writeGroups(output, limits, ack.unknown());
        }

        @Override
        public QuiescentGroupsHeard read(Kryo kryo, Input input, Class<? extends QuiescentGroupsHeard> type) {
            return new QuiescentGroupsHeard(
                    readContact(input), input.readLong(), input.readBoolean(), readGroups(input, limits));
        }
    }

    private static final class ClockMessageSerializer extends ImmutableSerializer<ClockMessage> {
        private final KryoLimits limits;

        ClockMessageSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, ClockMessage message) {
            writeContact(output, message.from());
            output.writeLong(message.askedAtMillis());
            limits.writeCount(output, message.clocks().size());
            message.clocks().forEach((node, millis) -> {
                writeContact(output, node);
                output.writeLong(millis);
            });
        }

        @Override
        public ClockMessage read(Kryo kryo, Input input, Class<? extends ClockMessage> type) {
            Contact from = readContact(input);
            long askedAtMillis = input.readLong();
            Map<Contact, Long> clocks = new HashMap<>();
            for (int left = limits.readCount(input, Long.BYTES); left > 0; left--) {
                clocks.put(readContact(input), input.readLong());
            }
            return new ClockMessage(from, askedAtMillis, clocks);
        }
    }

    private static void writeGroups(Output output, KryoLimits limits, List<GroupId> groups) {
        limits.writeCount(output, groups.size());
        groups.forEach(group -> LogLayout.writeGroup(output, group));
    }

    private static List<GroupId> readGroups(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 1);
        List<GroupId> groups = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            groups.add(LogLayout.readGroup(input));
        }
        return groups;
    }

    private static final class ListGroupsSerializer extends ImmutableSerializer<ListGroups> {
        private final ActorRefSerializer refs;

        ListGroupsSerializer(ActorRefSerializer refs) {
            this.refs = refs;
        }

        @Override
        public void write(Kryo kryo, Output output, ListGroups request) {
            output.writeBoolean(request.after().isPresent());
            request.after().ifPresent(after -> LogLayout.writeGroup(output, after));
            refs.writeRef(output, request.replyTo());
        }

        @Override
        public ListGroups read(Kryo kryo, Input input, Class<? extends ListGroups> type) {
            Optional<GroupId> after = input.readBoolean() ? Optional.of(LogLayout.readGroup(input)) : Optional.empty();
            return new ListGroups(after, refs.readRef(input));
        }
    }

    /** Releases before 0.4 read the last byte as a boolean, which is true only for 1. The requester's release is unknown. */
    private static final class GroupsSerializer extends ImmutableSerializer<Groups> {
        private static final int MORE = 1;
        private static final int VERSION_OFFSET = 2;

        private final KryoLimits limits;

        GroupsSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, Groups reply) {
            writeGroups(output, limits, reply.groups());
            int ifLast = reply.version().isPresent()
                    ? VERSION_OFFSET + reply.version().getAsInt()
                    : 0;
            output.writeByte(reply.more() ? MORE : ifLast);
        }

        @Override
        public Groups read(Kryo kryo, Input input, Class<? extends Groups> type) {
            List<GroupId> groups = readGroups(input, limits);
            int end = input.readByteUnsigned();
            return new Groups(
                    groups,
                    end == MORE,
                    end < VERSION_OFFSET ? OptionalInt.empty() : OptionalInt.of(end - VERSION_OFFSET));
        }
    }
}
