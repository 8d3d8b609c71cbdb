package org.uitto.laboratory.simulate.program;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityEvent;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.ReferenceModel.Outcome;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** Shows that the checker notices each kind of wrong history. */
class HistoryCheckerTest {
    private static final String ID = "anna";
    private Program program = programWith(Feature.STASH, Feature.STOP);
    private final ReferenceModel entity = new ReferenceModel(program, ID);
    private final List<Request> requests = new ArrayList<>();
    private final List<EntityEvent> stream = new ArrayList<>();

    private static Program programWith(Feature... features) {
        return new Program(
                Program.Style.EVENT_SOURCED, Program.StateKind.IMMUTABLE, Set.of(features), List.of(), List.of());
    }

    private Request send(Kind kind) {
        long id = requests.size() + 1L;
        return send(new Action(kind, id, 500, false, ID, List.of(id), ""));
    }

    private Request send(Action action) {
        Request request = new Request(ID, action, 10 * action.id(), "c1");
        request.attemptCount = 1;
        requests.add(request);
        return request;
    }

    private View handle(Action action) {
        Outcome outcome = entity.handle(action);
        for (ReferenceModel.Event event : outcome.events()) {
            Object stored = new Values.AdaptedState(List.of(), 0, 0, event.entry());
            stream.add(new EntityEvent.Happened(ID, NumberedEvent.of(event.sequenceNr(), stored)));
        }
        return outcome.reply();
    }

    private static void reply(Request request, View view) {
        request.replies.add(StatusReply.success(view));
        request.repliedNanos = request.sentNanos + 1;
    }

    private void check() {
        new HistoryChecker(program, false, requests, Set.of(), Map.of())
                .check(stream, Map.of(ID, entity.view(Action.of(Kind.GET, 0))));
    }

    private void assertViolation(String expected) {
        String message =
                String.valueOf(assertThrows(AssertionError.class, this::check).getMessage());
        assertTrue(message.startsWith(expected), message);
    }

    @Test
    void acceptsACommandWithItsEventAndReply() {
        Request add = send(Kind.ADD);
        reply(add, handle(add.action));

        assertDoesNotThrow(this::check);
    }

    @Test
    void findsAReplyFromALaterState() {
        Request first = send(Kind.ADD);
        handle(first.action);
        handle(send(Kind.ADD).action);
        reply(first, entity.view(first.action));

        assertViolation("A reply is wrong");
    }

    @Test
    void findsAStaleRead() {
        Request add = send(Kind.ADD);
        Request get = send(Kind.GET);
        reply(get, entity.view(get.action));
        reply(add, handle(add.action));

        assertViolation("A read is stale");
    }

    @Test
    void findsARepeatedCommand() {
        Request add = send(Kind.ADD);
        handle(add.action);
        handle(add.action);

        assertViolation("A command or a key took effect twice");
    }

    @Test
    void findsAnOvertakenCommand() {
        Request first = send(Kind.ADD);
        handle(send(Kind.ADD).action);
        handle(first.action);

        assertViolation("A command was overtaken");
    }

    @Test
    void findsAStashedCommandThatWasDropped() {
        send(Kind.ADD).failures.add(new TimeoutException());

        assertViolation("An accepted command has no effect");
    }

    @Test
    void acceptsTheLostRejectionOfAStashedDuplicate() {
        Request add = send(Kind.ADD);
        add.failures.add(new TimeoutException());

        program = programWith(Feature.UNIQUE);
        assertViolation("An accepted command has no effect");
        program = programWith(Feature.UNIQUE, Feature.STASH);
        assertDoesNotThrow(this::check);
        assertTrue(add.hasLostRejection);
    }

    @Test
    void acceptsTheLostRejectionOfAStashedCommandThatBreaksAView() {
        send(Action.breakingView(1)).failures.add(new TimeoutException());

        assertDoesNotThrow(this::check);
        program = programWith();
        assertViolation("An accepted command has no effect");
    }

    @Test
    void acceptsAnUnreadableEntityOnlyIfTheSpecificationPredictsIt() {
        Request add = send(Kind.ADD);
        add.failures.add(ErrorCode.UNREADABLE_ENTITY.attachTo(new ReplicationException.Rejected("any text")));

        assertViolation("A command failed");
        add.mayBeUnreadable = true;
        assertDoesNotThrow(this::check);
    }

    @Test
    void acceptsARejectionByItsCodeAndNotByItsText() {
        Request rejected = send(Kind.ADD);
        rejected.failures.add(new ReplicationException.Rejected("The entity's stash is full"));
        assertViolation("A command failed");

        rejected.failures.set(0, ErrorCode.STASH_FULL.attachTo(new ReplicationException.Rejected("other words")));
        assertDoesNotThrow(this::check);
    }

    @Test
    void acceptsARejectionBeforeARestoreOnlyIfItsEntityMayHaveStopped() {
        Request rejected = send(Kind.ADD);
        rejected.failures.add(ErrorCode.STASH_DROPPED.attachTo(new ReplicationException.Rejected("stopped")));
        rejected.mayBeUndone = true;

        sendUndoneStop("bert");
        assertViolation("A command failed");

        sendUndoneStop(ID);
        assertDoesNotThrow(this::check);
    }

    private void sendUndoneStop(String entityId) {
        Request stop =
                new Request(entityId, new Action(Kind.ADD, requests.size() + 1L, 0, true, "", List.of(), ""), 0, "c1");
        stop.mayBeUndone = true;
        requests.add(stop);
    }

    @Test
    void findsAKeyThatClaimsAnEffect() {
        send(Kind.DEFER).failures.add(new ReplicationException.AlreadyHandled("no reply was stored"));

        assertViolation("A confirmed command has no effect");
    }

    @Test
    void findsALostMessage() {
        handle(send(Kind.SEND).action);

        assertViolation("Messages were lost");
    }

    @Test
    void findsATimerThatFiresTwice() {
        handle(send(Kind.SET_ALARM).action);
        handle(Action.of(Kind.RING, 500));
        handle(Action.of(Kind.RING, 500));

        assertViolation("A timer fired twice");
    }
}
