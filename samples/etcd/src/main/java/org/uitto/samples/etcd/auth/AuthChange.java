package org.uitto.samples.etcd.auth;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A change of users or roles, as the log stores it. It contains no plain password.
 *
 * @param user the user that it concerns; empty if none
 * @param role the role that it concerns; empty if none
 * @param secret a password hash, or the token key for {@link Kind#ENABLE}; otherwise empty
 * @param permission the permission to grant or revoke; otherwise the default instance
 */
public record AuthChange(Kind kind, String user, String role, ByteString secret, Permission permission) {
    private static final Comparator<Permission> BY_KEY =
            Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());

    /** The kinds of changes. Their names are stored. */
    public enum Kind {
        ENABLE,
        DISABLE,
        ADD_USER,
        ADD_USER_WITHOUT_PASSWORD,
        DELETE_USER,
        CHANGE_PASSWORD,
        GRANT_ROLE,
        REVOKE_ROLE,
        ADD_ROLE,
        DELETE_ROLE,
        GRANT_PERMISSION,
        REVOKE_PERMISSION
    }

    /** Creates a change of a user or of a role, or of the roles of a user. */
    public static AuthChange of(Kind kind, String user, String role) {
        return new AuthChange(kind, user, role, ByteString.EMPTY, Permission.getDefaultInstance());
    }

    /** Creates a change that sets a password hash or the token key. */
    public static AuthChange ofSecret(Kind kind, String user, ByteString secret) {
        return new AuthChange(kind, user, "", secret, Permission.getDefaultInstance());
    }

    /** Creates a change of a role's permissions. */
    public static AuthChange ofPermission(Kind kind, String role, Permission permission) {
        return new AuthChange(kind, "", role, ByteString.EMPTY, permission);
    }

    /**
     * Returns the state after this change; {@code state} itself if it changes nothing.
     *
     * @throws AuthError.Denial if etcd rejects the change
     */
    public AuthState applyTo(AuthState state) {
        return switch (kind) {
            case ENABLE -> state.isEnabled() ? state : enable(state);
            case DISABLE ->
                state.isEnabled()
                        ? new AuthState(state.revision() + 1, ByteString.EMPTY, state.users(), state.roles())
                        : state;
            case ADD_USER, ADD_USER_WITHOUT_PASSWORD -> addUser(state);
            case DELETE_USER -> deleteUser(state);
            case CHANGE_PASSWORD -> changePassword(state);
            case GRANT_ROLE -> grantRole(state);
            case REVOKE_ROLE -> revokeRole(state);
            case ADD_ROLE -> addRole(state);
            case DELETE_ROLE -> deleteRole(state);
            case GRANT_PERMISSION -> grantPermission(state);
            case REVOKE_PERMISSION -> revokePermission(state);
        };
    }

    private AuthState enable(AuthState state) {
        require(state.users().containsKey(AuthState.ROOT), AuthError.NO_ROOT_USER);
        require(state.user(AuthState.ROOT).isRoot(), AuthError.NO_ROOT_ROLE);
        return new AuthState(state.revision(), secret, state.users(), state.roles());
    }

    private AuthState addUser(AuthState state) {
        require(!user.isEmpty(), AuthError.USER_EMPTY);
        require(!state.users().containsKey(user), AuthError.USER_EXISTS);
        return state.with(user, new Account(secret, kind != Kind.ADD_USER, state.revision() + 1, TreePSet.empty()));
    }

    private AuthState deleteUser(AuthState state) {
        require(!(state.isEnabled() && user.equals(AuthState.ROOT)), AuthError.INVALID_MANAGEMENT);
        require(state.users().containsKey(user), AuthError.USER_NOT_FOUND);
        return state.next(state.users().minus(user), state.roles());
    }

    private AuthState changePassword(AuthState state) {
        Account old = state.user(user);
        ByteString hash = old.isCertificateOnly() ? ByteString.EMPTY : secret;
        return state.with(user, new Account(hash, old.isCertificateOnly(), state.revision() + 1, old.roles()));
    }

    private AuthState grantRole(AuthState state) {
        Account old = state.user(user);
        require(role.equals(AuthState.ROOT) || state.roles().containsKey(role), AuthError.ROLE_NOT_FOUND);
        return old.roles().contains(role)
                ? state
                : state.with(user, old.withRoles(old.roles().plus(role)));
    }

    private AuthState revokeRole(AuthState state) {
        require(
                !(state.isEnabled() && user.equals(AuthState.ROOT) && role.equals(AuthState.ROOT)),
                AuthError.INVALID_MANAGEMENT);
        Account old = state.user(user);
        require(old.roles().contains(role), AuthError.ROLE_NOT_GRANTED);
        return state.with(user, old.withRoles(old.roles().minus(role)));
    }

    private AuthState addRole(AuthState state) {
        require(!role.isEmpty(), AuthError.ROLE_EMPTY);
        require(!state.roles().containsKey(role), AuthError.ROLE_EXISTS);
        return state.with(role, List.of());
    }

    private AuthState deleteRole(AuthState state) {
        require(!(state.isEnabled() && role.equals(AuthState.ROOT)), AuthError.INVALID_MANAGEMENT);
        require(state.roles().containsKey(role), AuthError.ROLE_NOT_FOUND);
        TreePMap<String, Account> users = state.users();
        for (Map.Entry<String, Account> each : state.users().entrySet()) {
            Account old = each.getValue();
            if (old.roles().contains(role)) {
                users = users.plus(each.getKey(), old.withRoles(old.roles().minus(role)));
            }
        }
        return state.next(users, state.roles().minus(role));
    }

    private AuthState grantPermission(AuthState state) {
        require(KeyRanges.isValid(permission), AuthError.INVALID_MANAGEMENT);
        List<Permission> permissions = new ArrayList<>(state.role(role));
        permissions.replaceAll(old -> hasSameRange(old) ? permission : old);
        if (!permissions.contains(permission)) {
            permissions.add(permission);
            permissions.sort(BY_KEY);
        }
        return state.with(role, permissions);
    }

    private AuthState revokePermission(AuthState state) {
        List<Permission> permissions = new ArrayList<>(state.role(role));
        require(permissions.removeIf(this::hasSameRange), AuthError.PERMISSION_NOT_GRANTED);
        return state.with(role, permissions);
    }

    private boolean hasSameRange(Permission other) {
        return other.getKey().equals(permission.getKey()) && other.getRangeEnd().equals(permission.getRangeEnd());
    }

    private static void require(boolean condition, AuthError otherwise) {
        if (!condition) {
            throw otherwise.denial();
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "AuthChange[" + kind + ", user=" + user + ", role=" + role + "]";
    }
}
