package org.uitto.replicated.internal.serialization;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.StorageId;
import org.uitto.log.store.LogLayout;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.MembershipOutcome.Result;

/** Serializes a membership change and its outcome, component by component. */
final class MembershipCodec {
    private static final int MIN_MEMBER_BYTES = 3;
    private static final int FORCED = 1;
    private static final int WITH_VERSION = 2;

    private MembershipCodec() {}

    /**
     * Layout: voters, learners and removed nodes (each with a count), flags (1 byte: 1 for forced, 2 if a version
     * follows), version. A version is never sent to 0.1.
     */
    static void writeChange(Output output, KryoLimits limits, MembershipChange change) {
        writeMembers(output, limits, change.voters());
        writeMembers(output, limits, change.learners());
        limits.writeCount(output, change.removed().size());
        change.removed().forEach(node -> LogLayout.writeNode(output, node));
        boolean hasVersion = change.version() > ProtocolVersion.FIRST;
        output.writeByte((change.forced() ? FORCED : 0) | (hasVersion ? WITH_VERSION : 0));
        if (hasVersion) {
            output.writeVarInt(change.version(), true);
        }
    }

    static MembershipChange readChange(Input input, KryoLimits limits) {
        SortedMap<NodeId, Member> voters = readMembers(input, limits);
        SortedMap<NodeId, Member> learners = readMembers(input, limits);
        TreeSet<NodeId> removed = new TreeSet<>();
        for (int left = limits.readCount(input, 1); left > 0; left--) {
            removed.add(LogLayout.readNode(input));
        }
        int flags = input.readByte();
        int version = (flags & WITH_VERSION) != 0 ? input.readVarInt(true) : ProtocolVersion.FIRST;
        return new MembershipChange(voters, learners, removed, (flags & FORCED) != 0, version);
    }

    private static void writeMembers(Output output, KryoLimits limits, Map<NodeId, Member> members) {
        limits.writeCount(output, members.size());
        members.forEach((node, member) -> {
            LogLayout.writeNode(output, node);
            StatusCodec.writeOptional(output, member.contact());
            output.writeBoolean(member.storage().isPresent());
            member.storage().ifPresent(storage -> LogLayout.writeStorage(output, storage));
        });
    }

    private static SortedMap<NodeId, Member> readMembers(Input input, KryoLimits limits) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (int left = limits.readCount(input, MIN_MEMBER_BYTES); left > 0; left--) {
            NodeId node = LogLayout.readNode(input);
            Optional<String> contact = StatusCodec.readOptional(input);
            Optional<StorageId> storage =
                    input.readBoolean() ? Optional.of(LogLayout.readStorage(input)) : Optional.empty();
            members.put(node, LogLayout.valid(() -> new Member(contact, storage)));
        }
        return members;
    }

    /** Layout: result, whether there is a configuration, the configuration (length and bytes), reason. */
    static void writeOutcome(Output output, MembershipOutcome outcome) {
        output.writeString(outcome.result().name());
        output.writeBoolean(outcome.configuration().isPresent());
        outcome.configuration().ifPresent(configuration -> StatusCodec.writeConfiguration(output, configuration));
        output.writeString(outcome.reason());
    }

    static MembershipOutcome readOutcome(Input input, KryoLimits limits) {
        Result result = LogLayout.valid(() -> Result.valueOf(LogLayout.text(input)));
        Optional<Configuration> configuration =
                input.readBoolean() ? Optional.of(StatusCodec.readConfiguration(input, limits)) : Optional.empty();
        return new MembershipOutcome(result, configuration, LogLayout.text(input));
    }

    /** Layout: the count, then each string. */
    static void writeStrings(Output output, KryoLimits limits, Collection<String> strings) {
        limits.writeCount(output, strings.size());
        strings.forEach(output::writeString);
    }

    static List<String> readStrings(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 1);
        List<String> strings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            strings.add(LogLayout.text(input));
        }
        return strings;
    }
}
