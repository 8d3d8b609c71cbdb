package org.uitto.replicated.internal.shared;

import com.esotericsoftware.kryo.io.Input;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.idempotency.ResultEraser;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.EntityAddressing.Impact;
import org.uitto.replicated.internal.part.Blank;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.UnreadEvent;

/** Describes the commands and events of a shared log by those of its parts. Entity ids become {@linkplain InPart#keyOf keys} that name their part. */
public final class SharedAddressing implements EntityAddressing {
    private final Function<String, EntityAddressing> factory;
    private final EntityAddressing ofAnyPart;
    private final Map<String, EntityAddressing> byPart = new ConcurrentHashMap<>();

    /** @param factory describes a part by its name alone, because this node may not run it. It accepts any name */
    public SharedAddressing(Function<String, EntityAddressing> factory) {
        this.factory = factory;
        this.ofAnyPart = factory.apply("");
    }

    EntityAddressing of(String part) {
        EntityAddressing known = byPart.get(part);
        return known != null ? known : byPart.computeIfAbsent(part, factory);
    }

    @Override
    public Address addressOf(Object command) {
        return switch (command) {
            case SharedLeadership.AwaitPart await -> new Address(await.key(), 0, command, null, false, "");
            case CatalogHandler.AddBuiltIn add -> new Address(add.mailbox(), 0, command, null, false, "");
            case ScheduledCalls.Discard discard -> new Address(discard.mailbox(), 0, command, null, false, "");
            case ResultEraser.Start start -> new Address(start.mailbox(), 0, command, null, false, "");
            case ProcedureCall call -> new Address(call.mailbox(), 0, command, null, false, "");
            case Transact request -> new Address(request.participants().getFirst(), 0, command, null, false, "");
            case InPart inPart -> {
                Address own = of(inPart.part()).addressOf(inPart.value());
                yield new Address(
                        InPart.keyOf(inPart.part(), own.entityId()),
                        own.slice(),
                        own.message(),
                        own.activation(),
                        own.isErasure(),
                        own.dropReason());
            }
            default -> new Address("", 0, command, null, false, ""); // It waits for no part.
        };
    }

    @Override
    public Object messageOf(Object command) {
        return command instanceof InPart inPart ? ofAnyPart.messageOf(inPart.value()) : command;
    }

    /** Returns the id within the command's part. */
    @Override
    public @Nullable String erasedBy(Object command) {
        return command instanceof InPart inPart ? ofAnyPart.erasedBy(inPart.value()) : null;
    }

    @Override
    public @Nullable List<String> participantsOf(Object command) {
        return command instanceof Transact request ? request.participants() : null;
    }

    @Override
    public boolean isForWholePart(Object command) {
        if (command instanceof Transact request) {
            for (InPart step : request.values()) {
                if (isForWholePart(step)) {
                    return true;
                }
            }
        }
        return command instanceof InPart inPart
                && !(inPart.value() instanceof Envelope)
                && of(inPart.part()).addressOf(inPart.value()).entityId() == null;
    }

    @Override
    public Subject subjectInPart(Object event) {
        if (event instanceof LogCommand.PartRetired retired) {
            return new Subject(retired.erasureId(), 0, event, false, Impact.ERASES, null);
        } else if (event instanceof LogCommand.RepeatPurge) {
            return new Subject(Erasures.PURGE_ID, 0, event, false, Impact.ERASES, null);
        }
        Object value = InPart.unwrap(event) instanceof UnreadEvent unread ? unread.outline() : InPart.unwrap(event);
        if (!(event instanceof InPart inPart) || value == null || value == Blank.INSTANCE) {
            return new Subject("", 0, event, false, Impact.NONE, null);
        }
        return of(inPart.part()).subjectOf(value);
    }

    @Override
    public Subject subjectOf(Object event) {
        Subject own = subjectInPart(event);
        return !(event instanceof InPart inPart) || own.entityId().isEmpty()
                ? own
                : new Subject(
                        InPart.keyOf(inPart.part(), own.entityId()),
                        own.slice(),
                        own.content(),
                        own.isOfApplication(),
                        own.impact(),
                        own.stashChange());
    }

    @Override
    public Optional<byte[]> rebuiltStateIn(Object event) {
        return ofAnyPart.rebuiltStateIn(InPart.unwrap(event));
    }

    @Override
    public MoveRole moveRoleOf(Object content) {
        return ofAnyPart.moveRoleOf(content);
    }

    @Override
    public Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs) {
        return ofAnyPart.placeholder(manifest, event, writtenAs);
    }
}
