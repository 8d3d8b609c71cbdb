package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.role.internal.NodeFixture.A;
import static org.uitto.role.internal.NodeFixture.B;
import static org.uitto.role.internal.NodeFixture.C;
import static org.uitto.role.internal.NodeFixture.GROUP;
import static org.uitto.role.internal.NodeFixture.TIMEOUT;
import static org.uitto.role.internal.NodeFixture.startOf;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.PeerMessage.HelloReply;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

class BootstrapGuardTest {
    private static final GroupIdentity EXISTING = new GroupIdentity(1);

    /** The empty member could otherwise bootstrap a second group. Replies leave in the order of their hellos. */
    @Test
    void aNodeThatRejoinsAMovedGroupConfirmsNoEmptyInitialMember() {
        try (NodeFixture node = new NodeFixture(A, B, C)
                .discoveringFor(Duration.ofSeconds(1))
                .start()
                .recovered()) {
            NodeId laterMember = new NodeId("d");
            node.receive(
                    new AppendEntries(2, laterMember, LogPosition.ZERO, List.of(NodeTest.entry(1, 1)), 0), EXISTING);
            node.awaitDurable(1);

            Hello ofEmptyMember = new Hello(0, B, startOf(B, 1));
            node.node()
                    .tell(new PeerEnvelope(
                            GROUP,
                            ofEmptyMember.start(),
                            "",
                            ofEmptyMember,
                            SenderGroupAndVersion.declaring(Optional.empty())));
            node.receive(new Hello(2, C, startOf(C, 1)), EXISTING);

            NodeFixture.Sent firstReply = Stream.generate(() -> node.hellos.receiveMessage(TIMEOUT))
                    .filter(sent -> sent.message() instanceof HelloReply)
                    .findFirst()
                    .orElseThrow();
            assertEquals(C, firstReply.to());
        }
    }
}
