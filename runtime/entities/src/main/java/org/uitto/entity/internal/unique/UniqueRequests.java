package org.uitto.entity.internal.unique;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.DeferredReply;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Serves lookups, status requests and operators. It needs no function, so a replica of any release can. Not thread-safe. */
public final class UniqueRequests {
    private static final Logger LOG = LoggerFactory.getLogger(UniqueRequests.class);

    /** Long enough for a rolling update. A permission that never expired would also cover a later rollback by mistake. */
    private static final Duration REMOVAL_WINDOW = Duration.ofHours(24);

    private static final int MAX_PAGE_ROWS = 500;
    private static final int MAX_PAGE_BYTES = 24 << 10;

    private final Declarations declarations;
    private final IndexCheck check;

    UniqueRequests(Declarations declarations, IndexCheck check) {
        this.check = check;
        this.declarations = declarations;
    }

    /** Returns the rows that the disk store has to load. */
    public static List<RowKey> readsOf(EntityTable table, UniqueCommand.Lookup<?> lookup) {
        byte[] row = table.rows().get(UniqueRows.CONSTRAINTS);
        int number = row == null ? -1 : Declarations.numberOf(Constraint.listOf(row), lookup.name(), lookup.version());
        return number < 0 ? List.of() : List.of(IndexUpdate.ownersRow(number, Key.ofBytes(lookup.key())));
    }

    public Decision<EntityEvent, EntityTable> onLookup(EntityTable table, UniqueCommand.Lookup<?> lookup) {
        List<Constraint> stored = declarations.storedIn(table);
        int number = Declarations.numberOf(stored, lookup.name(), lookup.version());
        Constraint constraint = number < 0 ? null : stored.get(number);
        String gap = declarations.gap(table, constraint);
        if (gap != null) {
            Rejection refusal = declarations.unavailable(lookup.name(), lookup.version(), gap);
            boolean passes = (constraint != null && constraint.isActive())
                    ? constraint.isBuilding()
                    : declarations.obstacle(table) == null
                            && declarations.find(lookup.name(), lookup.version()) != null;
            if (passes) {
                return reply(table, lookup.replyTo(), new UniqueCommand.Owner("", refusal.message()));
            }
            throw new RejectionException(refusal);
        }
        Owners owners = Owners.of(table.rows().get(IndexUpdate.ownersRow(number, Key.ofBytes(lookup.key()))));
        if (owners.count() > 1) {
            throw new RejectionException(Rejection.duplicateKey(
                    lookup.name(),
                    "of " + declarations.type.name() + ": " + owners.count()
                            + " entities had this key before it was indexed; " + declarations.listedBy() + "."));
        }
        return reply(
                table,
                lookup.replyTo(),
                new UniqueCommand.Owner(owners.count() == 0 ? "" : UniqueRows.idOf(owners.single()), ""));
    }

    public Decision<EntityEvent, EntityTable> onGetEnforcement(
            EntityTable table, UniqueCommand.GetEnforcement<?> query) {
        String obstacle = declarations.obstacle(table, query.name());
        if (obstacle != null) {
            throw new RejectionException(declarations.unavailable(query.name(), query.version(), obstacle));
        }
        Predicate<Constraint> covers =
                each -> each.isActive() && each.name().equals(query.name()) && each.version() >= query.version();
        boolean isPlanned = declarations.plan(table).stream().anyMatch(covers);
        if (isPlanned && declarations.storedIn(table).stream().anyMatch(covers)) {
            return reply(table, query.replyTo(), new UniqueCommand.Enforcement("", false));
        }
        String cause = isPlanned
                ? "is being added. Retry later"
                : declarations.plan(table).stream()
                        .filter(declarations::lacks)
                        .findFirst()
                        .map(other -> "cannot be added, because constraint " + other.name() + " "
                                + declarations.undeclared(other))
                        .orElse(
                                "is declared by the sender, but not by the leader. Deploy it on the group's voters, or remove it from the sender");
        return reply(
                table,
                query.replyTo(),
                new UniqueCommand.Enforcement(
                        declarations
                                .unavailable(query.name(), query.version(), cause)
                                .message(),
                        !isPlanned));
    }

    /** Only as a read. */
    public Decision<EntityEvent, EntityTable> onInspect(EntityTable table, UniqueCommand.Inspect<?> query) {
        if (!isOperator(query.token())) {
            return reply(
                    table,
                    query.replyTo(),
                    new UniqueCommand.Listing(Status.LOGIN_REQUIRED, address(), new byte[0], List.of()));
        }
        byte[] constraints = Constraint.toBytes(declarations.storedIn(table));
        var listing = table.rows()
                .scan(UniqueRows.CONFLICTS, 0, 1, query.from(), new byte[] {-1}, MAX_PAGE_ROWS)
                .thenApply(rows -> {
                    List<byte[]> page = new ArrayList<>();
                    int lengthBytes = 0;
                    for (int i = 0; i < rows.size() && lengthBytes < MAX_PAGE_BYTES; i++) {
                        page.add(rows.get(i).key().bytes());
                        lengthBytes += page.get(i).length;
                    }
                    return new UniqueCommand.Listing(Status.FOUND, "", constraints, page);
                });
        return reply(table, query.replyTo(), new DeferredReply(listing));
    }

    public Decision<EntityEvent, EntityTable> onAllowRemoval(EntityTable table, UniqueCommand.AllowRemoval<?> request) {
        IndexUpdate update = new IndexUpdate(table.rows(), declarations.storedIn(table));
        Predicate<Constraint> isNamed = each -> each.name().equals(request.name());
        if (!isOperator(request.token())) {
            return reply(table, request, Status.LOGIN_REQUIRED, address());
        } else if (update.constraints.stream().noneMatch(isNamed)) {
            return reply(
                    table,
                    request,
                    Status.REFUSED,
                    "it does not exist. The constraints are "
                            + update.constraints.stream()
                                    .filter(Constraint::isActive)
                                    .map(Constraint::name)
                                    .distinct()
                                    .toList());
        }
        Instant end = Instant.ofEpochMilli(declarations.context.clock().getAsLong())
                .plus(REMOVAL_WINDOW)
                .truncatedTo(ChronoUnit.SECONDS);
        update.constraints.replaceAll(each -> isNamed.test(each) ? each.removableUntil(end.toEpochMilli()) : each);
        Runnable log = () -> LOG.warn(
                "An operator has allowed the removal of unique constraint {} of {} until {}",
                request.name(),
                declarations.type.name(),
                end);
        return update.appendTo(
                reply(table, request, Status.CHANGED, end.toString()).withFirstStep(new Step.Callback(log, true)));
    }

    private boolean isOperator(String token) {
        return OperatorAccess.get(declarations.context.system()).accepts(token);
    }

    private String address() {
        return declarations.context.system().address().toString();
    }

    private static Decision<EntityEvent, EntityTable> reply(
            EntityTable table, UniqueCommand.AllowRemoval<?> request, Status status, String text) {
        return reply(table, request.replyTo(), new RebuildCommand.Reply(status, text, Optional.empty()));
    }

    private static Decision<EntityEvent, EntityTable> reply(EntityTable table, ActorRef<?> replyTo, Object message) {
        return Decision.of(table, List.of(new Step.Reply(replyTo.unsafeUpcast(), message)));
    }

    /** Returns the status of the constraints that the group has or this node declares. */
    public StateMachine.Constraints status(EntityTable table) {
        if (declarations.isUnused(table)) {
            return StateMachine.Constraints.NONE;
        }
        List<ViewStatus> statuses = new ArrayList<>();
        UnreadableValues unenforceable = UnreadableValues.NONE;
        List<Constraint> listed = new ArrayList<>(declarations.storedIn(table).stream()
                .filter(Constraint::isActive)
                .toList());
        for (Unique<?> declared : declarations.all) {
            if (Declarations.numberOf(listed, declared.name(), declared.version()) < 0) {
                listed.add(Constraint.inactive(declared));
            }
        }
        var storage = declarations.context.storage();
        boolean isVersionKnown = storage != null && storage.isVersionKnown().getAsBoolean();
        for (Constraint each : listed) {
            String obstacle = isVersionKnown ? declarations.obstacle(table, each.name()) : null;
            String ofRelease = declarations.lacks(each) && !declarations.mayRemove(each)
                    ? declarations.undeclared(each)
                    : Optional.ofNullable(obstacle)
                            .or(() -> Optional.ofNullable(declarations.find(each.name(), each.version()))
                                    .flatMap(check::failureOf))
                            .orElse(null);
            ViewStatus status = new ViewStatus(
                    declarations.type.name(),
                    ViewStatus.UNIQUE_PREFIX + each.name(),
                    each.version(),
                    each.isActive() ? each.percent() : 0,
                    Optional.ofNullable(ofRelease)
                            .or(() -> conflictsOf(each).map(text -> text + "; " + declarations.listedBy())),
                    false);
            statuses.add(status);
            unenforceable = ofRelease == null ? unenforceable : unenforceable.plus(status.text());
        }
        return new StateMachine.Constraints(statuses, unenforceable, check.isScanning());
    }

    private static Optional<String> conflictsOf(Constraint constraint) {
        return Arrays.stream(IndexedKey.Kind.values())
                .filter(kind -> constraint.count(kind) > 0)
                .map(kind -> kind.problem + " (" + constraint.count(kind) + ")")
                .reduce((first, second) -> first + ", " + second)
                .map(text -> "has entities to correct: " + text);
    }
}
