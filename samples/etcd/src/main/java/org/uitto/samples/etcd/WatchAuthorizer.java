package org.uitto.samples.etcd;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.uitto.samples.etcd.auth.Access;
import org.uitto.samples.etcd.auth.AuthError;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.auth.Credentials;

/**
 * Checks the read permission of the watches on one stream. Unlike in etcd, a watch is also canceled when it loses the permission. A new
 * password does not affect it. Not thread-safe.
 */
final class WatchAuthorizer {
    private final Credentials caller = Credentials.current();
    private AuthState checked = AuthState.EMPTY;

    /** Returns the {@code cancel_reason} if the caller may not create {@code watcher}. */
    Optional<String> denialOfNew(Watcher watcher, Store state) {
        return denial(watcher, () -> caller.access(state.auth()));
    }

    /** Passes each of {@code watchers} that has lost its permission to {@code cancel}, with the reason. */
    @SuppressWarnings("ReferenceEquality") // This runs for each revision, and the instance changes only with the users.
    void review(Collection<Watcher> watchers, Store state, BiConsumer<Watcher, String> cancel) {
        AuthState auth = state.auth();
        if (auth != checked) {
            checked = auth;
            for (Watcher watcher : List.copyOf(watchers)) {
                denial(watcher, () -> Access.of(auth, caller.caller(auth).withoutToken()))
                        .ifPresent(reason -> cancel.accept(watcher, reason));
            }
        }
    }

    private static Optional<String> denial(Watcher watcher, Supplier<Access> access) {
        try {
            access.get().checkRead(watcher.span().key(), watcher.span().rangeEnd());
            return Optional.empty();
        } catch (AuthError.Denial denial) {
            return Optional.of(denial.error().cancelReason());
        }
    }
}
