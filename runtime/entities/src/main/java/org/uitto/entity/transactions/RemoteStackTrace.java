package org.uitto.entity.transactions;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Carries the frames of a procedure to its caller, because a serialized exception has no stack trace. */
final class RemoteStackTrace {
    private static final int MAX_FRAMES = 12;

    private RemoteStackTrace() {}

    /** Returns one line for each frame from the throw down to the procedure. */
    static String of(Throwable thrown) {
        return Arrays.stream(thrown.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().equals(CallExpansion.class.getName()))
                .limit(MAX_FRAMES)
                .map(frame -> frame.getClassName() + "/" + frame.getMethodName() + "/" + frame.getLineNumber() + "/"
                        + frame.getFileName())
                .collect(Collectors.joining("\n"));
    }

    /** Gives {@code thrown} these frames, unless it has its own. */
    static Throwable restore(Throwable thrown, String frames) {
        if (thrown.getStackTrace().length == 0) {
            thrown.setStackTrace(frames.lines()
                    .map(line -> line.split("/", 4))
                    .filter(parts -> parts.length == 4 && parts[2].matches("-?[0-9]{1,9}"))
                    .map(parts -> new StackTraceElement(parts[0], parts[1], parts[3], Integer.parseInt(parts[2])))
                    .toArray(StackTraceElement[]::new));
        }
        return thrown;
    }
}
