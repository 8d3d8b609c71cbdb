package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/** Returns stashed messages to the inbox from the rows that earlier releases have stored. */
class OldStashedMessagesTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());

    /** Message 2, from the actor "solo" to entity "r" of "A", without its payload. */
    private static final String HEADER = "0102" + "736f6cef8100" + "8241827200" + "0381";

    private static final MessageTable EMPTY = new MessageTable(Rows.EMPTY, Slices.ALL);
    private static final RowKey STASHED = EMPTY.key(MessageTable.STASHED, "r", 7);
    private static final RowKey INBOX = EMPTY.key(MessageTable.INBOX, 2);

    private List<Object> events = List.of();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** Returns the rows after the return of a message whose command is not in its entity's stash. */
    @SuppressWarnings("unchecked")
    private Rows afterReturnOf(String row) {
        MessagingContext context = new MessagingContext(
                new GroupMessages.Setup(
                        new GroupId("A"), new NodeId("a"), _ -> KIT.system().ignoreRef()),
                StateMachineContext.standalone(KIT.system(), () -> 0),
                new EntityAddressing() {
                    @Override
                    public StashRemoval removalFromStash(Object state, String entityId, long number) {
                        return new StashRemoval("unstashed", null);
                    }
                },
                (Mailboxes<Object>) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Mailboxes.class}, (_, _, _) -> null),
                1,
                "A");
        Rows rows = Rows.EMPTY.with(STASHED, HexFormat.of().parseHex(row));
        MessageTable table = new MessageTable(rows, Slices.ALL);
        events = new StashedMessages(context, new InboxDispatcher(context))
                .onReturn("state", table, new StashedMessages.Return("r", 7, null));
        return table.toEvent().applyTo(rows);
    }

    @Test
    void aRowOfVersion4HasItsOwnPayload() {
        Rows rows = afterReturnOf(HEADER + "cafe");

        assertEquals(List.of("unstashed"), events);
        assertEquals(HEADER + "cafe", HexFormat.of().formatHex(rows.get(INBOX)));
        assertNull(rows.get(STASHED));
    }

    @Test
    void theRowThatUitto06LeftAfterADeletionIsRemoved() {
        Rows rows = afterReturnOf(HEADER);

        assertEquals(List.of(), events);
        assertNull(rows.get(INBOX));
        assertNull(rows.get(STASHED));
    }
}
