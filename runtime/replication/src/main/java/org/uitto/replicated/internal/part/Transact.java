package org.uitto.replicated.internal.part;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.Envelope;

/** A request of a transaction to its shared log; see {@code docs/internals/mechanisms/transactions.md}. Immutable. */
public final class Transact implements Compound {
    /** The entity type whose part holds the idempotency keys of a log's transactions. */
    public static final String KEYS_TYPE = "UittoTransactionKeys";

    public static final String KEYS_PART = "entities-" + KEYS_TYPE;

    /** The entity type whose records are the scheduled calls of a log; protocol version 9. */
    public static final String CALLS_TYPE = "UittoScheduledCalls";

    public static final String CALLS_PART = "entities-" + CALLS_TYPE;

    public static final String CALLS_NEED_UPGRADE = "Scheduled procedures need protocol version 9."
            + " Update all nodes, then run \"uitto upgrade\"; see docs/operate/upgrade.md.";

    public static final int NO_STEP = -1;

    /** The {@link #mark} of a request that is not fenced, as before protocol version 8. */
    public static final long NO_MARK = 0;

    /** A {@link #mark} that no leader admits, for a request that must be fenced although its sender has none. */
    public static final long OUTDATED_MARK = -1;

    /** The purpose of a request. */
    public enum Mode {
        /** Runs one read, and returns its reply and the hash of that. */
        READ,
        /** Looks up the key, and repeats the reads. */
        CHECK,
        /** Also handles the writes, and stores the key. */
        COMMIT
    }

    /**
     * All but the steps.
     *
     * @param hashes one for each read, all of which precede the writes. An empty one is not compared
     * @param key the idempotency key; empty for none
     * @param resultStep the write whose reply is the result, counted from the first write; or {@link #NO_STEP}
     * @param result the caller's encoding of the result, which the key stores
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Header(
            Mode mode,
            List<byte[]> hashes,
            String key,
            long fingerprint,
            int resultStep,
            byte[] result,
            ActorRef<TransactionOutcome> replyTo)
            implements Compound.Header {
        @Override
        public Transact with(List<Object> values) {
            List<InPart> steps = new ArrayList<>(values.size());
            for (Object value : values) {
                steps.add((InPart) value);
            }
            return new Transact(this, steps);
        }
    }

    /** The header of a request that has a {@link #mark}; protocol version 8. */
    public record MarkedHeader(Header header, long mark) implements Compound.Header {
        @Override
        public Transact with(List<Object> values) {
            return new Transact(header, header.with(values).steps, mark);
        }
    }

    /** The header of a request whose key has an owner; protocol version 9. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record OwnedHeader(Header header, long mark, KeyOwner owner, long[] sources) implements Compound.Header {
        @Override
        public Transact with(List<Object> values) {
            return new Transact(header, header.with(values).steps, mark, owner, sources);
        }
    }

    /** Marks the reply of a read that has found a conflict by itself. */
    public interface Outdated {
        /** Returns the entity that has changed; empty if that is unknown. */
        String entityId();

        /** Returns why the leader cannot tell whether the read still holds, as a clause; empty if it can. */
        String doubt();
    }

    /** Up to this many steps, a search is faster than a set. */
    private static final int FEW_STEPS = 8;

    private final Header header;
    private final List<InPart> steps;
    private final long mark;
    private final KeyOwner owner;
    private final long[] sources;
    private volatile @Nullable List<String> participants;
    private volatile @Nullable String firstEntity;

    public Transact(Header header, List<InPart> steps) {
        this(header, steps, NO_MARK);
    }

    public Transact(Header header, List<InPart> steps, long mark) {
        this(header, steps, mark, KeyOwner.ANY, ResultSources.NONE);
    }

    public Transact(Header header, List<InPart> steps, long mark, KeyOwner owner, long[] sources) {
        this.mark = mark;
        this.owner = owner;
        this.sources = sources;
        this.header = header;
        this.steps = steps;
    }

    /** Returns whether a part is one that every node runs, and that a log adds at its first use and does not list. */
    public static boolean isBuiltIn(String part) {
        return part.equals(KEYS_PART) || part.equals(CALLS_PART);
    }

    @Override
    public Header header() {
        return header;
    }

    @Override
    public Compound.Header sentHeader() {
        if (!owner.isAny()) {
            return new OwnedHeader(header, mark, owner, sources);
        }
        return mark == NO_MARK ? header : new MarkedHeader(header, mark);
    }

    /** Returns the form that protocol version 8 has. */
    public Transact withoutOwner() {
        return owner.isAny() ? this : new Transact(header, steps, mark);
    }

    public Transact withSteps(List<InPart> others) {
        return new Transact(header, others, mark, owner, sources);
    }

    /** Returns the owner of its idempotency key. */
    public KeyOwner owner() {
        return owner;
    }

    /** Returns the {@link ResultSources} of the result that its key stores. */
    public long[] sources() {
        return sources;
    }

    /** Returns the latest {@link TransactionOutcome#mark} that the sender of a commit with a key had from this log. */
    public long mark() {
        return mark;
    }

    /** Returns the steps. */
    @Override
    public List<InPart> values() {
        return steps;
    }

    public ActorRef<TransactionOutcome> replyTo() {
        return header.replyTo;
    }

    public boolean hasKey() {
        return !header.key.isEmpty();
    }

    /** Returns the mailbox of its idempotency key. */
    public String keyMailbox() {
        return InPart.keyOf(KEYS_PART, header.key);
    }

    /**
     * Returns the mailbox in which a step waits. A query stays out of that of its part, where it would delay other transactions and durable messages. It
     * shares one only with the transactions that have the same first entity.
     */
    public String mailboxOf(InPart step) {
        if (step.value() instanceof Envelope) {
            return step.key();
        }
        String first = firstEntity;
        if (first == null) {
            first = steps.stream()
                    .filter(each -> each.value() instanceof Envelope)
                    .findFirst()
                    .map(InPart::key)
                    .orElse("");
            firstEntity = first;
        }
        return InPart.keyOf(step.part(), "query of " + first);
    }

    /** Returns the different mailboxes of its steps, and that of its idempotency key. */
    public List<String> participants() {
        List<String> known = participants;
        if (known == null) {
            known = new ArrayList<>(steps.size() + 1);
            Set<String> seen = steps.size() > FEW_STEPS ? new HashSet<>() : null;
            for (InPart step : steps) {
                String key = mailboxOf(step);
                if (seen == null ? !known.contains(key) : seen.add(key)) {
                    known.add(key);
                }
            }
            if (hasKey() || known.isEmpty()) {
                known.add(keyMailbox());
            }
            participants = known;
        }
        return known;
    }

    @Override
    public String toString() {
        return "a transaction of " + steps.size() + " steps";
    }
}
