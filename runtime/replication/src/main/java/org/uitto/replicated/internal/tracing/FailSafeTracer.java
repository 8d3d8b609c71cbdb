package org.uitto.replicated.internal.tracing;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;

/**
 * Wraps a tracer so that its failures cannot affect the traced command. A tracer runs the user's samplers and span
 * processors on the threads of proxies and replicas. A command whose tracing fails continues untraced.
 */
final class FailSafeTracer implements CommandTracer {
    private final CommandTracer tracer;
    private final Logger log;
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    FailSafeTracer(CommandTracer tracer, Logger log) {
        this.tracer = tracer;
        this.log = log;
    }

    @Override
    public Optional<Call> called(GroupId group, Object command, boolean isRead) {
        return orElse(
                Optional.empty(), () -> tracer.called(group, command, isRead).map(FailSafeCall::new));
    }

    @Override
    public Handling handled(CommandLocation location, byte[] context) {
        return orElse(Handling.NONE, () -> {
            Handling handling = tracer.handled(location, context);
            return isNone(handling) ? Handling.NONE : new FailSafeHandling(handling);
        });
    }

    @SuppressWarnings("ReferenceEquality") // NONE is a singleton.
    private static boolean isNone(Handling handling) {
        return handling == Handling.NONE;
    }

    private <T> T orElse(T fallback, Supplier<T> step) {
        try {
            return step.get();
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            if (hasFailed.compareAndSet(false, true)) {
                log.warn(
                        "Tracing a command failed in the sampler or span processor that was passed to"
                                + " OpenTelemetry. Affected commands continue without traces; further failures are not logged",
                        e);
            }
            return fallback;
        }
    }

    private void attempt(Runnable step) {
        orElse(true, () -> {
            step.run();
            return true;
        });
    }

    private final class FailSafeCall implements Call {
        private final Call call;
        private final byte[] context;

        FailSafeCall(Call call) {
            this.call = call;
            this.context = call.context();
        }

        @Override
        public byte[] context() {
            return context;
        }

        @Override
        public void sent(long term, long session, long number) {
            attempt(() -> call.sent(term, session, number));
        }

        @Override
        public void ended(Optional<ReplicationException> failure) {
            attempt(() -> call.ended(failure));
        }
    }

    private final class FailSafeHandling implements Handling {
        private final Handling handling;

        FailSafeHandling(Handling handling) {
            this.handling = handling;
        }

        @Override
        public String context() {
            return orElse("", handling::context);
        }

        @Override
        public Runnable step(String group, Object command, boolean isRead) {
            Runnable end = orElse(() -> {}, () -> handling.step(group, command, isRead));
            return () -> attempt(end);
        }

        @Override
        public void committed(long index) {
            attempt(() -> handling.committed(index));
        }

        @Override
        public void ended(String outcome) {
            attempt(() -> handling.ended(outcome));
        }
    }
}
