package org.uitto.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityRef;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/**
 * States who may send each request: each message of Uitto that can cross the network and has an actor to reply to. The table in
 * docs/operate/security.md gives the same for commands, and {@code OperatorCertificateTest} checks the refusals on nodes with TLS.
 */
class RequestAuthorizationTest {
    /** A node that requires an operator's certificate refuses these without a login. */
    private static final String OPERATOR = """
        KeeperMessage.GetEntries KeeperMessage.GetExtent KeeperMessage.GetPiece
        MessageCommand.Discard MessageCommand.GetContent LogCommand.RetirePart
        RebuildCommand.Export RebuildCommand.Inspect RebuildCommand.Repair
        Fence RecoveryMessage.BeginAgain RecoveryMessage.Identify RecoveryMessage.JoinAnew
        RegistryMessage.Update
        ReplicaInput.ChangeMembers
        RetirementMessage.Retire
            UniqueCommand.AllowRemoval UniqueCommand.Inspect
        """;

    /**
     * These need an operator's certificate only to remove messages, or to scan anything but records. {@code Opened} is
     * a reply, with the secret that each {@code Fetch} needs.
     */
    private static final String PARTLY_OPERATOR = """
        MessageCommand.ForgetPeer MessageCommand.RetryOrDiscard
        ScanMessage.Fetch ScanMessage.Open ScanMessage.Opened
        """;

    /** {@code GetReport} can also cause a restore point, as part of an erasure. Its reply has no data of the backup. */
    private static final String ANY_CERTIFICATE = """
        BackupStatusMessage.GetReport CallScheduler.FindCalls
        EntityCommand.Count EntityCommand.Delete EntityCommand.Erase EntityCommand.ForgetImport EntityCommand.GetGroups
        EntityCommand.Import EntityCommand.ListIds
        GetClusterName GroupDirectory.ListGroups ListStoredGroups TypePlaces.Get
        LeaseCommand.Acquire LeaseCommand.Fence LeaseCommand.GetOwners LeaseCommand.Release LeaseCommand.Renew
        LeaseCommand.RenewShare
        LogCommand.AddParts LogCommand.GetParts ReplicaInput.GetPartEvents
        MessageCommand.CopiesErased MessageCommand.Deliver MessageCommand.EraseCopies MessageCommand.GetPeers
        MessageCommand.GetRoutes MessageCommand.GetStatus MessageCommand.Pause MessageCommand.Probe MessageCommand.Resume
        MoveCommand.GetProgress MoveCommand.Measure MoveCommand.SendChunk MoveCommand.WriteChunk
        RangeCommand.Check RangeCommand.Watch Transact.Header
        OperatorMessage.Login
        PieceMessage.Chunk
        RebuildCommand.ListEntities RebuildCommand.Rebuild
        RegistryMessage.GetReplicas RegistryMessage.Ping
        ReplicaInput.CommandBatch ReplicaInput.GetEntityEvents ReplicaInput.GetErasure ReplicaInput.GetEvents
        ReplicaInput.GetLeader ReplicaInput.GetReadIndex ReplicaInput.GetReplicaStatus ReplicaInput.OpenSession
        ReplicaInput.ReadBatch ReplicaInput.RequestTransfer ReplicaInput.TakeSnapshot
        ScanMessage.CountRows ScanMessage.GetRecords ScanMessage.ListRecords
        SplitCommand.CountSlices SplitCommand.EraseMoved SplitCommand.GetLayout SplitCommand.GetSlices
        SplitCommand.ListSlices SplitCommand.MoveSlices SplitCommand.ReleaseSlices SplitCommand.UpdateSplit
            UniqueCommand.GetEnforcement UniqueCommand.Lookup
            ViewRequest WatchMessage.AnnounceCommits WatchMessage.Caller WatchMessage.Check
        """;

    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static List<Class<?>> registeredClasses() throws ReflectiveOperationException {
        List<Class<?>> classes = new ArrayList<>();
        Constructor<ActorRefSerializer> refs =
                ActorRefSerializer.class.getDeclaredConstructor(ExtendedActorSystem.class);
        refs.setAccessible(true);
        Map<String, Object> results = Map.of(
                "limits",
                new KryoLimits(1 << 20, 1_000, 100),
                "actorRefs",
                refs.newInstance(Adapter.toClassic(KIT.system())));
        KryoRegistrations recorder = (KryoRegistrations) Proxy.newProxyInstance(
                KryoRegistrations.class.getClassLoader(),
                new Class<?>[] {KryoRegistrations.class},
                (_, method, arguments) -> {
                    if (arguments != null) {
                        classes.add((Class<?>) arguments[0]);
                    }
                    return results.get(method.getName());
                });
        for (ConfigValue name : ConfigFactory.defaultReference()
                .getObject("uitto.kryo.registrars")
                .values()) {
            Class.forName((String) name.unwrapped())
                    .asSubclass(KryoRegistrar.class)
                    .getConstructor()
                    .newInstance()
                    .register(recorder);
        }
        return classes;
    }

    @Test
    void everyRequestHasAStatedAuthorization() throws ReflectiveOperationException {
        Set<String> requests = new TreeSet<>();
        for (Class<?> type : registeredClasses()) {
            if (type.getName().startsWith("org.uitto.")
                    && type != EntityRef.class
                    && Arrays.stream(type.getDeclaredFields()).anyMatch(field -> field.getType() == ActorRef.class)) {
                requests.add(type.getName().replaceFirst(".*\\.", "").replace('$', '.'));
            }
        }
        List<String> stated = List.of(String.join(" ", OPERATOR, PARTLY_OPERATOR, ANY_CERTIFICATE)
                .strip()
                .split("\\s+"));

        assertEquals(
                List.of(),
                requests.stream().filter(request -> !stated.contains(request)).toList(),
                "Decide who may send these requests, and add them here. OperatorAccess must check one that is for operators");
        assertEquals(List.copyOf(requests), stated.stream().sorted().toList(), "Each request is stated once");
    }
}
