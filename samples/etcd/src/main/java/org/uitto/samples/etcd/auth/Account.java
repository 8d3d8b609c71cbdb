package org.uitto.samples.etcd.auth;

import com.google.protobuf.ByteString;
import org.pcollections.TreePSet;

/**
 * A user.
 *
 * @param passwordHash in bcrypt format; empty if the user has no password
 * @param isCertificateOnly whether the user was added with {@code --no-password}, and so can never get one
 * @param passwordRevision the auth revision at which the password was set; a token is valid for one such revision
 * @param roles the names of the granted roles
 */
public record Account(
        ByteString passwordHash, boolean isCertificateOnly, long passwordRevision, TreePSet<String> roles) {
    Account withRoles(TreePSet<String> changed) {
        return new Account(passwordHash, isCertificateOnly, passwordRevision, changed);
    }

    boolean isRoot() {
        return roles.contains(AuthState.ROOT);
    }
}
