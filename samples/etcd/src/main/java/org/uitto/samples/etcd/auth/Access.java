package org.uitto.samples.etcd.auth;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.Permission;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rights of one caller in one {@link AuthState}. Each check throws {@link AuthError.Denial} if it fails. Immutable. */
public final class Access {
    private static final KeyRanges NO_KEYS = new KeyRanges(Stream.empty());
    private static final Access UNRESTRICTED = new Access("", Set.of(), null, NO_KEYS, NO_KEYS);
    private static final Access ANONYMOUS = new Access("", Set.of(), AuthError.USER_EMPTY, NO_KEYS, NO_KEYS);
    private static final Access UNKNOWN_USER = new Access("", Set.of(), AuthError.USER_NOT_FOUND, NO_KEYS, NO_KEYS);

    /** The merged permissions of each user, for as long as a state is in use. Weak keys are compared by identity. */
    private static final LoadingCache<AuthState, Map<String, Access>> MERGED =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(() -> new ConcurrentHashMap<>()));

    private final String user;
    private final Set<String> roles;
    private final @Nullable AuthError whyNotRoot;
    private final KeyRanges readable;
    private final KeyRanges writable;

    private Access(
            String user, Set<String> roles, @Nullable AuthError whyNotRoot, KeyRanges readable, KeyRanges writable) {
        this.user = user;
        this.roles = roles;
        this.whyNotRoot = whyNotRoot;
        this.readable = readable;
        this.writable = writable;
    }

    /**
     * Returns the rights of {@code caller}, which are unrestricted while authentication is disabled.
     *
     * @throws AuthError.Denial if the caller's token is for a deleted user or an earlier password
     */
    public static Access of(AuthState state, Caller caller) {
        if (!state.isEnabled()) {
            return UNRESTRICTED;
        } else if (caller.user().isEmpty()) {
            return ANONYMOUS;
        }
        Account account = state.users().get(caller.user());
        if (caller.passwordRevision() != 0
                && (account == null || account.passwordRevision() != caller.passwordRevision())) {
            throw AuthError.INVALID_TOKEN.denial();
        } else if (account == null) {
            return UNKNOWN_USER;
        }
        return account.isRoot()
                ? UNRESTRICTED
                : MERGED.getUnchecked(state)
                        .computeIfAbsent(caller.user(), name -> merge(state, name, account.roles()));
    }

    private static Access merge(AuthState state, String user, Set<String> roles) {
        List<Permission> all = roles.stream()
                .flatMap(role -> state.roles().getOrDefault(role, List.of()).stream())
                .toList();
        return new Access(
                user,
                roles,
                AuthError.PERMISSION_DENIED,
                ranges(all, Permission.Type.READ),
                ranges(all, Permission.Type.WRITE));
    }

    private static KeyRanges ranges(List<Permission> all, Permission.Type type) {
        return new KeyRanges(all.stream()
                .filter(each -> each.getPermType() == type || each.getPermType() == Permission.Type.READWRITE));
    }

    /** Returns whether every check passes. */
    public boolean isUnrestricted() {
        return whyNotRoot == null;
    }

    /** Requires the root role. */
    public void checkRoot() {
        if (whyNotRoot != null) {
            throw whyNotRoot.denial();
        }
    }

    /** Requires any existing user. */
    public void checkUser() {
        if (!isUnrestricted() && user.isEmpty()) {
            throw denial();
        }
    }

    /** Requires the user {@code name} or the root role. */
    public void checkIs(String name) {
        if (user.isEmpty() || !user.equals(name)) {
            checkRoot();
        }
    }

    /** Requires {@code role} or the root role. */
    public void checkHas(String role) {
        if (!roles.contains(role)) {
            checkRoot();
        }
    }

    /** Requires read permission for all keys of a request. */
    public void checkRead(ByteString key, ByteString rangeEnd) {
        check(readable, key, rangeEnd);
    }

    /** Requires write permission for each of {@code keys}, such as those that end with a lease. */
    public void checkWrite(Iterable<ByteString> keys) {
        if (!isUnrestricted()) {
            checkUser();
            keys.forEach(key -> check(writable, key, ByteString.EMPTY));
        }
    }

    /**
     * Requires the permissions for a put. A key may share a lease only with keys that the caller can write.
     *
     * @param leaseKeys returns the keys of a lease; none for an unknown id
     */
    public void check(PutRequest put, LongFunction<Iterable<ByteString>> leaseKeys) {
        check(writable, put.getKey(), ByteString.EMPTY);
        if (put.getLease() != 0) {
            checkWrite(leaseKeys.apply(put.getLease()));
        }
        if (put.getPrevKv()) {
            checkRead(put.getKey(), ByteString.EMPTY);
        }
    }

    /** Requires the permissions for all compares and for both branches, including nested ones. */
    public void check(TxnRequest txn, LongFunction<Iterable<ByteString>> leaseKeys) {
        if (!isUnrestricted()) {
            checkUser();
            txn.getCompareList().forEach(compare -> checkRead(compare.getKey(), compare.getRangeEnd()));
            txn.getSuccessList().forEach(op -> check(op, leaseKeys));
            txn.getFailureList().forEach(op -> check(op, leaseKeys));
        }
    }

    private void check(RequestOp op, LongFunction<Iterable<ByteString>> leaseKeys) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE ->
                checkRead(op.getRequestRange().getKey(), op.getRequestRange().getRangeEnd());
            case REQUEST_PUT -> check(op.getRequestPut(), leaseKeys);
            case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
            case REQUEST_TXN -> check(op.getRequestTxn(), leaseKeys);
            case REQUEST_NOT_SET -> {}
        }
    }

    private void check(DeleteRangeRequest delete) {
        check(writable, delete.getKey(), delete.getRangeEnd());
        if (delete.getPrevKv()) {
            checkRead(delete.getKey(), delete.getRangeEnd());
        }
    }

    private void check(KeyRanges permitted, ByteString key, ByteString rangeEnd) {
        if (!isUnrestricted() && !permitted.include(key, rangeEnd)) {
            throw denial();
        }
    }

    private AuthError.Denial denial() {
        return (whyNotRoot == AuthError.USER_EMPTY ? AuthError.USER_EMPTY : AuthError.PERMISSION_DENIED).denial();
    }
}
