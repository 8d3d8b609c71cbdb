package org.uitto.samples;

import com.google.common.base.Suppliers;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.uitto.samples.etcd.SnapshotFuzzTarget;
import org.uitto.samples.fuzz.BackupFuzzTarget;
import org.uitto.samples.fuzz.FuzzTarget;
import org.uitto.samples.fuzz.LuaDecoderFuzzTarget;
import org.uitto.samples.fuzz.RespFuzzTarget;
import org.uitto.samples.redis.commands.RestoreFuzzTarget;

/** The entry points that {@code .ci/fuzz} and Jazzer call. The system property {@code fuzz.target} selects the target. */
public final class Fuzzer {
    static final Map<String, Supplier<FuzzTarget>> TARGETS = Map.of(
            "resp",
            RespFuzzTarget::new,
            "restore",
            RestoreFuzzTarget::new,
            "etcd-snapshot",
            SnapshotFuzzTarget::new,
            "backup",
            BackupFuzzTarget::new,
            "cjson",
            LuaDecoderFuzzTarget::json,
            "cmsgpack",
            LuaDecoderFuzzTarget::messagePack);

    /** The memory that one input may allocate, including garbage. */
    private static final long MAX_ALLOCATED_BYTES = 64L << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Supplier<FuzzTarget> SELECTED = Suppliers.memoize(Fuzzer::select);

    private Fuzzer() {}

    private static FuzzTarget select() {
        Supplier<FuzzTarget> target = TARGETS.get(System.getProperty("fuzz.target", ""));
        if (target == null) {
            throw new IllegalArgumentException("Unknown fuzz target. Choose one of " + new TreeSet<>(TARGETS.keySet()));
        }
        return target.get();
    }

    /** Writes the seeds into the folder {@code args[0]}. */
    public static void main(String[] args) throws IOException {
        List<byte[]> seeds = SELECTED.get().seeds();
        Path corpus = Files.createDirectories(Path.of(args[0]));
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(corpus.resolve("seed-" + i), seeds.get(i));
        }
    }

    /** Called by Jazzer for each input. */
    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        run(SELECTED.get(), input);
    }

    /** Parses {@code input} within the allocation limit. A large allocation is measured twice, because it may have loaded classes. */
    static void run(FuzzTarget target, byte[] input) throws IOException {
        if (allocatedBytes(target, input) > MAX_ALLOCATED_BYTES) {
            long bytes = allocatedBytes(target, input);
            FuzzTarget.check(
                    bytes <= MAX_ALLOCATED_BYTES,
                    () -> "An input of " + input.length + " bytes allocated " + bytes + " bytes");
        }
    }

    private static long allocatedBytes(FuzzTarget target, byte[] input) throws IOException {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        target.parse(input.clone());
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
