package org.uitto.replicated.internal.idempotency;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.Slices;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ResultSources;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.Rows;

/**
 * Drops the stored results of the transactions that have used an entity, before the erasure of that entity; see
 * {@code docs/internals/mechanisms/erasure.md}. For one term of a shared log's leader; not thread-safe.
 *
 * <p>Its last entry counts as an erasure in the part of the keys, and marks that whole disk store for the purge,
 * because the files may have results whose links have expired.
 */
public final class ResultEraser {
    /** An erasure that has not followed its drop by then was given up. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** The command that starts a drop. It precedes the erasure in {@code mailbox}, which waits until the drop has ended. */
    public record Start(String mailbox, long source) {}

    private final Mailboxes<Object> mailboxes;
    private final RowScanner scanner;

    /** The drops whose erasures have not been handled yet, by their source. */
    private final Map<Long, Drop> drops = new HashMap<>();

    /** @param mailboxes those of the whole log */
    public ResultEraser(StateMachineContext context, Mailboxes<Object> mailboxes) {
        this.mailboxes = mailboxes;
        this.scanner = new RowScanner(context, mailboxes);
    }

    /** Returns the command that must precede the erasure of {@code source}; null if no stored result has that source any more. */
    public @Nullable Start prerequisite(String mailbox, long source) {
        Drop drop = drops.get(source);
        return drop != null && drop.hasEnded ? null : new Start(mailbox, source);
    }

    public void start(Start command) {
        Drop drop = new Drop(command);
        drops.put(command.source, drop);
        mailboxes.hold(command.mailbox);
        drop.restart(command.source, 0);
    }

    public void onErased(long source) {
        drops.remove(source);
    }

    /** Returns whether a result with these sources must not be stored, because a drop could miss it. */
    public boolean isErasing(long[] sources) {
        for (int i = 0; i < sources.length && !drops.isEmpty(); i++) {
            if (sources[i] == ResultSources.ALL || drops.containsKey(sources[i])) {
                return true;
            }
        }
        return false;
    }

    private void submit(List<RowKey> reads, Function<Rows, List<Change>> changes) {
        mailboxes.addFirst(new InPart(Transact.KEYS_PART, new KeyTask("", reads, changes)));
    }

    /** Follows the links of one entity, and then those of {@link ResultSources#ALL}. */
    private final class Drop {
        private final Start command;
        private boolean hasEnded;

        Drop(Start command) {
            this.command = command;
        }

        /** Scans the latest rows, which lack the links that were followed before. */
        void restart(long source, int slice) {
            submit(List.of(), rows -> {
                byte[] prefix = ByteBuffer.allocate(Long.BYTES).putLong(source).array();
                scanner.scan(
                        rows,
                        KeyRows.LINKS.key(slice, prefix),
                        Slices.ALL.end(),
                        prefix,
                        () -> restart(source, slice),
                        links -> follow(source, links));
                return List.of();
            });
        }

        private void follow(long source, List<Row> links) {
            submit(links.stream().map(link -> KeyRows.targetOf(link.key())).toList(), rows -> {
                List<Change> changes = new ArrayList<>();
                for (Row link : links) {
                    RowKey target = KeyRows.targetOf(link.key());
                    byte[] stored = rows.get(target);
                    // The key may have expired, and have been used again.
                    if (stored != null && KeyOutcome.expiryIn(stored) == KeyOutcome.expiryIn(link.value())) {
                        changes.add(new Change(
                                target, KeyOutcome.of(stored).erased().toBytes()));
                    }
                    changes.add(KeyRows.removal(link.key()));
                }
                if (links.size() == scanner.pageSize) {
                    restart(source, links.getLast().key().slice());
                } else if (source != ResultSources.ALL) {
                    restart(ResultSources.ALL, 0);
                } else {
                    changes.add(KeyRows.PURGE); // The files may also have results whose keys and links have expired.
                    end();
                }
                return changes;
            });
        }

        private void end() {
            hasEnded = true;
            mailboxes.release(command.mailbox);
            scanner.after(MAX_WAIT, () -> drops.remove(command.source, this));
        }
    }
}
