package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.AlarmRequest;
import com.ibm.etcd.api.AuthRoleGetRequest;
import com.ibm.etcd.api.AuthUserGetRequest;
import com.ibm.etcd.api.LeaseLeasesRequest;
import com.ibm.etcd.api.LeaseTimeToLiveRequest;
import com.ibm.etcd.api.LockRequest;
import com.ibm.etcd.api.MoveLeaderRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.TxnRequest;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.LeaderRequest;
import io.grpc.MethodDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.etcd.auth.Access;
import org.uitto.samples.etcd.auth.Credentials;

/** The permissions that each request and each command needs. Every check throws {@link AuthError.Denial} if it fails. */
final class AccessRules {
    /** The methods that clients and probes call before they authenticate. */
    private static final Set<String> OPEN = Set.of("Authenticate", "MemberList", "Status");

    /** The methods whose permissions the store checks, in the order of the log. Each watch is checked by its {@link WatchStream}. */
    private static final Set<String> CHECKED_LATER = Set.of(
            "Put",
            "DeleteRange",
            "Compact",
            "LeaseGrant",
            "LeaseRevoke",
            "LeaseKeepAlive",
            "Unlock",
            "Proclaim",
            "Resign",
            "Watch");

    /** The methods that change nothing, apart from {@code Txn}. */
    private static final Set<String> READS = Set.of(
            "Range",
            "LeaseTimeToLive",
            "LeaseLeases",
            "Leader",
            "Observe",
            "Snapshot",
            "Alarm",
            "Defragment",
            "Hash",
            "HashKV",
            "AuthStatus",
            "UserGet",
            "UserList",
            "RoleGet",
            "RoleList");

    private AccessRules() {}

    /** Returns whether a node passes requests of {@code method} to its service without a check. */
    static boolean isUnchecked(MethodDescriptor<?, ?> method) {
        String name = String.valueOf(method.getBareMethodName());
        return OPEN.contains(name)
                || CHECKED_LATER.contains(name)
                || String.valueOf(method.getServiceName()).startsWith("grpc.");
    }

    /** Returns whether a request changes nothing, so that its response can still be withheld. */
    static boolean isRead(MethodDescriptor<?, ?> method, Object request) {
        return request instanceof TxnRequest txn
                ? KvService.isReadOnly(txn)
                : READS.contains(String.valueOf(method.getBareMethodName()));
    }

    /**
     * Returns whether a lagging replica must not permit a request: it changes the cluster, and nothing checks it again. A node that has
     * just started does not even know that authentication is enabled.
     */
    static boolean needsCurrentState(@Nullable Object request) {
        return request instanceof MoveLeaderRequest;
    }

    /** Checks a request on the node that received it. A request without a rule needs the root role. */
    static void checkRequest(Credentials caller, Store state, Object request) {
        if (!state.auth().isEnabled()
                || (request instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET)) {
            return;
        }
        Access access = caller.access(state.auth());
        switch (request) {
            case RangeRequest range -> access.checkRead(range.getKey(), range.getRangeEnd());
            case TxnRequest txn -> access.check(txn, _ -> List.of()); // The store checks the leases of puts.
            case LeaseTimeToLiveRequest lease -> {
                access.checkUser();
                if (lease.getKeys()) {
                    keysOf(state, lease.getID()).forEach(key -> access.checkRead(key, ByteString.EMPTY));
                }
            }
            case LeaseLeasesRequest _ -> access.checkUser();
            case LockRequest lock -> checkQueue(access, lock.getName());
            case CampaignRequest campaign -> checkQueue(access, campaign.getName());
            case LeaderRequest leader -> checkQueue(access, leader.getName());
            case AuthUserGetRequest user -> access.checkIs(user.getName());
            case AuthRoleGetRequest role -> access.checkHas(role.getRole());
            default -> access.checkRoot();
        }
    }

    /** The store checks the waiter's own key when it is written. */
    private static void checkQueue(Access access, ByteString name) {
        KeySpan waiters = WaiterQueue.keysOf(name);
        access.checkRead(waiters.key(), waiters.rangeEnd());
    }

    /** Checks a command on the leader. */
    static void checkCommand(Access access, Store state, RevisionedStore.Command command) {
        switch (command) {
            case RevisionedStore.Put put -> access.check(put.request(), lease -> keysOf(state, lease));
            case RevisionedStore.Write write -> {
                Set<Long> checked = new HashSet<>(); // Many puts can share a lease with many keys.
                access.check(write.request(), lease -> checked.add(lease) ? keysOf(state, lease) : List.of());
            }
            case RevisionedStore.Grant _ -> access.checkUser();
            case RevisionedStore.KeepAlive keepAlive -> access.checkWrite(keysOf(state, keepAlive.lease()));
            case RevisionedStore.Revoke revoke -> access.checkWrite(keysOf(state, revoke.lease()));
            case RevisionedStore.Compact _,
                    RevisionedStore.ChangeAuth _,
                    RevisionedStore.Authenticated _,
                    RevisionedStore.Import _,
                    RevisionedStore.RenewTokens _,
                    RevisionedStore.Locate _,
                    RevisionedStore.Tick _ -> access.checkRoot();
        }
    }

    private static Iterable<ByteString> keysOf(Store state, long id) {
        Lease lease = state.lease(id);
        return lease == null ? List.of() : lease.keys();
    }
}
