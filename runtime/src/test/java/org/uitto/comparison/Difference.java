package org.uitto.comparison;

import static org.uitto.comparison.Script.Action.PERSIST_INVALID;
import static org.uitto.comparison.Script.Action.TELL;
import static org.uitto.comparison.Script.Action.THEN_REPLY;
import static org.uitto.comparison.Script.Action.THEN_REPLY_THROW;
import static org.uitto.comparison.Script.Action.THEN_THROW;
import static org.uitto.comparison.Script.Action.THROW;
import static org.uitto.comparison.Script.Target.SUBSCRIBERS;

import java.util.stream.Stream;

/** The intended differences between Uitto and Pekko, as the migration guide lists them. */
enum Difference {
    NO_RESTART("A handler or a side effect throws"),
    ASK_IS_REJECTED("The command of an `ask` throws or is unhandled"),
    TELL_BEFORE_EXCEPTION("A command handler calls `replyTo.tell`, and then it or the event handler throws"),
    EXCEPTION_IN_THEN_RUN("`thenRun` throws"),
    EXCEPTION_IN_THEN_REPLY("The function of `thenReply` throws"),
    TELL_OUTSIDE_COMMAND("A command handler itself tells an actor that is not in the command");

    /** The first column of the guide's table. */
    final String situation;

    Difference(String situation) {
        this.situation = situation;
    }

    /** Returns whether the platforms must agree on {@code handler}. */
    static boolean isComparable(Script.Handler handler) {
        return Stream.of(values()).noneMatch(difference -> difference.excludes(handler));
    }

    private boolean excludes(Script.Handler handler) {
        return switch (this) {
            case NO_RESTART -> false; // On Pekko, the sender waits for the restart.
            case ASK_IS_REJECTED -> false; // A rejection is compared as a missing reply.
            case TELL_BEFORE_EXCEPTION -> handler.hasAny(TELL) && handler.hasAny(THROW, PERSIST_INVALID);
            case EXCEPTION_IN_THEN_RUN -> handler.hasAny(THEN_THROW) && handler.hasAny(THEN_REPLY);
            case EXCEPTION_IN_THEN_REPLY -> handler.hasAny(THEN_REPLY_THROW);
            case TELL_OUTSIDE_COMMAND -> handler.steps().contains(TELL.to(SUBSCRIBERS));
        };
    }
}
