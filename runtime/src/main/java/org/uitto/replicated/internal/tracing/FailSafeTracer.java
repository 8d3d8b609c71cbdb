package org.uitto.replicated.internal.tracing;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;

/**
 * Has a tracer fail without harm to the command that it follows: samplers and processors of users run within it, on the threads of proxies and
 * replicas. What has failed is followed no further.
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
                Optional.empty(), () -> tracer.called(group, command, isRead).map(HarmlessCall::new));
    }

    @Override
    public Handling handled(Place place, byte[] context) {
        return orElse(Handling.NONE, () -> {
            Handling handling = tracer.handled(place, context);
            return isNone(handling) ? Handling.NONE : new HarmlessHandling(handling);
        });
    }

    @SuppressWarnings("ReferenceEquality") // There is one.
    private static boolean isNone(Handling handling) {
        return handling == Handling.NONE;
    }

    private <T> T orElse(T fallback, Supplier<T> step) {
        try {
            return step.get();
        } catch (Throwable thrown) {
            Throwable e = UserFailures.contain(thrown);
            if (hasFailed.compareAndSet(false, true)) {
                log.warn(
                        "A command can't be traced, and others may follow: the sampler or the span processor that was given to"
                                + " OpenTelemetry has failed. Commands go on without their traces",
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

    private final class HarmlessCall implements Call {
        private final Call call;
        private final byte[] context;

        HarmlessCall(Call call) {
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

    private final class HarmlessHandling implements Handling {
        private final Handling handling;

        HarmlessHandling(Handling handling) {
            this.handling = handling;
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
