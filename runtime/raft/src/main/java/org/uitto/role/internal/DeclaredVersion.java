package org.uitto.role.internal;

import org.uitto.log.Configuration;
import org.uitto.log.internal.LogView;

/**
 * Selects the protocol version that a replica declares to its peers. The first leader of a group starts it with the lowest version that
 * any member declares, so while the group may still be new, a member declares the version that it wants the group to start with.
 */
record DeclaredVersion(RaftSetup setup, LogView log) {

    /** Returns the highest version that this node accepts for the first configuration; 0 if it has not determined that yet. */
    int initial() {
        int wanted = log.configurationAt(Long.MAX_VALUE)
                .map(Configuration::version)
                .orElseGet(setup.initialVersion()::getAsInt);
        if (wanted == SenderGroupAndVersion.UNKNOWN_VERSION) {
            return wanted;
        }
        return Math.clamp(
                wanted, setup.settings().oldestVersion(), setup.settings().version());
    }

    /** @param isStarted whether this node has recorded the group's identity, or the receiver has shown that it has a log */
    int inMessages(boolean isStarted) {
        return isStarted || isEstablished() || !setup.configuration().isVoter(setup.self())
                ? setup.settings().version()
                : initial();
    }

    /** A group of Uitto 0.1 has no identity, but is not new. Its members must not take each other for an earlier release. */
    private boolean isEstablished() {
        return log.snapshot().isPresent()
                || log.configurations()
                        .anyMatch(each -> each.version() < setup.settings().oldestVersion());
    }
}
