package org.uitto.entity.internal.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.store.internal.WorkingCopy;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * Rewrites the records of one store with the classes of this process, in a <em>pass</em> over all slices. Its steps are tasks of the
 * {@link WorkingCopy}, so no other write comes between reading a record and replacing it. While it is {@linkplain #postpone postponed}, a pass only checks the
 * records. Any thread may call the methods that return a result of the pass.
 */
public final class RecordRewriter {

    private static final int KEYS_PER_STEP = 1_000;

    /** These steps make no pauses, so a small store is checked before it is used, and rewritten before its next snapshot. */
    private static final int FIRST_STEPS = 20;

    /** Replaces the fingerprint while records may need an undeclared migration. */
    private static final long UNCONVERTED = 1;

    private final WorkingCopy copy;
    private final RewritableRecords codec;
    private final KryoCodec kryo;
    private final VersionListener rewrittenListener;

    private RewriteFindings findings = new RewriteFindings();
    private boolean mayWrite = true;

    /** The classes whose unfinished records would be misread, without an error, if their Jackson migration were removed. */
    private final Set<String> migrating = new TreeSet<>();

    private RowKey next;

    /** The slices that the pass has not finished, starting with that of {@link #next}. */
    private volatile int remainingSlices;

    private volatile Set<String> classNames = Set.of();
    private volatile UnreadableValues unreadable = UnreadableValues.NONE;
    private volatile boolean hasIncompatibleSchema;

    /** @param rewrittenListener receives the classes whose old versions only the last snapshot still has */
    public RecordRewriter(
            WorkingCopy copy, RewritableRecords codec, KryoCodec kryo, VersionListener rewrittenListener) {
        this.copy = copy;
        this.codec = codec;
        this.kryo = kryo;
        this.next = codec.firstKey(0);
        this.rewrittenListener = rewrittenListener;
    }

    public boolean isComplete() {
        return remainingSlices == 0;
    }

    /** Returns the classes of which the store is known to have other versions. */
    public Set<String> classNames() {
        return classNames;
    }

    public UnreadableValues unreadable() {
        return unreadable;
    }

    /** Returns whether the store has ever had a schema whose records the classes may refuse. Only a pass shows whether they do. */
    boolean hasIncompatibleSchema() {
        return hasIncompatibleSchema;
    }

    /** Leaves the records unchanged until {@link #allow}, because the release may still be rolled back. */
    public void postpone() {
        mayWrite = false;
    }

    public void allow() {
        mayWrite = true;
        if (!findings.kept.isEmpty()) {
            restart();
            runFirstSteps();
        }
    }

    public void runFirstSteps() {
        for (int i = 0; i < FIRST_STEPS; i++) {
            step();
        }
    }

    /** Returns the fingerprint of the classes (8 bytes), the next slice, the number of slices that remain to be checked (4 each), and {@link #migrating} as lines. */
    public byte[] progress() {
        boolean hasUnconverted =
                codec.hasUnconverted() || (kryo.versions().hasUndeclaredMigration() && !classNames.isEmpty());
        byte[] names = String.join("\n", migrating).getBytes(UTF_8);
        return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + names.length)
                .putLong(hasUnconverted ? UNCONVERTED : fingerprint().orElse(0L))
                .putInt(next.slice())
                .putInt(findings.kept.isEmpty() ? remainingSlices : EntityTypeKey.SLICES)
                .put(names)
                .array();
    }

    /**
     * Continues at the position of a checkpoint. The slices before it are checked again, at the end, unless the classes are known to be the same.
     *
     * @param progress empty if the checkpoint has none
     */
    public void resume(byte[] progress) {
        kryo.versions().addAll(storedSchemas());
        hasIncompatibleSchema = kryo.incompatibilities(storedSchemas()).stream()
                .anyMatch(each -> each.kind() != Incompatibility.Kind.SOME_VALUES);
        start(EntityTypeKey.SLICES);
        if (progress.length > 0) {
            ByteBuffer saved = ByteBuffer.wrap(progress);
            codec.setUnconverted(saved.getLong(0) == UNCONVERTED);
            boolean isSame = Optional.of(saved.getLong()).equals(fingerprint());
            next = codec.firstKey(saved.getInt());
            int remaining = saved.getInt();
            start(isSame ? remaining : EntityTypeKey.SLICES);
            UTF_8.decode(saved).toString().lines().forEach(this::requireMigration);
        }
    }

    private void requireMigration(String className) {
        if (!kryo.bindings().migrations().hasMigration(className)) {
            throw new IllegalStateException("The disk store still has states of " + className
                    + " whose values its JacksonMigration must change. Restore the migration in pekko.serialization.jackson.migrations;"
                    + " see docs/reference/class-changes.md");
        }
        migrating.add(className);
    }

    private List<ClassSchema> storedSchemas() {
        return codec.schemas().stream()
                .flatMap(schemas -> schemas.all().stream())
                .toList();
    }

    /** Returns a hash of all that determines how the records are read; empty if unknown. A constructor may call any class. */
    private Optional<Long> fingerprint() {
        return kryo.bindings().describeSetup(true).map(setup -> kryo.versions().fingerprint(storedSchemas(), setup));
    }

    /** Starts another pass, because the records that were kept may have changed since. */
    public void restart() {
        findings = new RewriteFindings();
        next = codec.firstKey(next.slice());
        start(EntityTypeKey.SLICES);
    }

    private void start(int slices) {
        codec.setAllCurrent(slices == 0);
        remainingSlices = slices;
    }

    /** Checks the next records, unless the pass is complete. Blocks. */
    public void step() {
        if (isComplete()) {
            return;
        }
        int endSlice = Math.min(EntityTypeKey.SLICES, next.slice() + remainingSlices);
        List<Row> page = copy.read(view -> codec.page(view, next, endSlice, KEYS_PER_STEP));
        rewrite(page);
        RowKey after =
                page.isEmpty() ? codec.firstKey(endSlice) : page.getLast().key().next();
        int remaining = remainingSlices - (after.slice() - next.slice());
        next = after.slice() == EntityTypeKey.SLICES ? codec.firstKey(0) : after;
        publish(remaining);
    }

    /** Until a pass is complete, the results of the one before it still count. */
    private void publish(int remaining) {
        Set<String> rewritten = findings.rewritten;
        Set<String> names = new TreeSet<>(findings.kept);
        if (remaining == 0 || findings.unreadable.count() > unreadable.count()) {
            unreadable = findings.unreadable;
        }

        if (remaining == 0) {
            codec.setAllCurrent(names.isEmpty());
            if (names.isEmpty()) {
                codec.setUnconverted(false);
            }
            rewritten.forEach(name -> rewrittenListener.onOtherVersion(name, false));
            rewritten.clear();
            migrating.retainAll(mayWrite ? Set.of() : names);
        } else {
            rewritten.stream()
                    .filter(kryo.bindings().migrations()::hasMigratedValues)
                    .forEach(migrating::add);
            names.addAll(rewritten);
            names.addAll(classNames);
        }
        classNames = names;
        remainingSlices = remaining;
    }

    private void rewrite(List<Row> page) {
        List<Row> changed = new ArrayList<>();
        for (Row row : page) {
            byte[] value = codec.rewrite(row, findings);
            if (value != null) {
                changed.add(new Row(row.key(), value));
            }
        }
        if (!mayWrite) {
            findings.kept.addAll(findings.rewritten);
            findings.rewritten.clear();
        } else if (!changed.isEmpty()) {
            copy.write(batch -> changed.forEach(row -> batch.put(row.key().toStoreKey(), row.value())));
        }
    }
}
