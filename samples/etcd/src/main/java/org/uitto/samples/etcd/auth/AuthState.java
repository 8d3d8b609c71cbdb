package org.uitto.samples.etcd.auth;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Permission;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The replicated users and roles. Immutable.
 *
 * @param revision etcd's auth revision, which starts at 1 and counts the changes
 * @param tokenKey the secret that signs tokens; empty while authentication is disabled
 * @param users by name
 * @param roles the permissions of each role, ordered by key
 */
public record AuthState(
        long revision, ByteString tokenKey, TreePMap<String, Account> users, TreePMap<String, List<Permission>> roles) {
    /** The state of a cluster that has never had users or roles. */
    public static final AuthState EMPTY = new AuthState(1, ByteString.EMPTY, TreePMap.empty(), TreePMap.empty());

    /** The name of the user that must exist, and of the role that permits everything. */
    public static final String ROOT = "root";

    /** Returns whether clients must authenticate. */
    public boolean isEnabled() {
        return !tokenKey.isEmpty();
    }

    /** Returns the user, or throws etcd's error. */
    public Account user(String name) {
        Account user = users.get(name);
        if (user == null) {
            throw AuthError.USER_NOT_FOUND.denial();
        }
        return user;
    }

    /** Returns the permissions of the role, or throws etcd's error. */
    public List<Permission> role(String name) {
        List<Permission> role = roles.get(name);
        if (role == null) {
            throw AuthError.ROLE_NOT_FOUND.denial();
        }
        return role;
    }

    /** Adds or replaces a user, as the next revision. */
    AuthState with(String name, Account user) {
        return next(users.plus(name, user), roles);
    }

    /** Adds or replaces a role, as the next revision. */
    AuthState with(String name, List<Permission> role) {
        return next(users, roles.plus(name, List.copyOf(role)));
    }

    AuthState next(TreePMap<String, Account> nextUsers, TreePMap<String, List<Permission>> nextRoles) {
        return new AuthState(revision + 1, tokenKey, nextUsers, nextRoles);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "AuthState[revision=" + revision + ", enabled=" + isEnabled() + "]";
    }
}
