package org.uitto.laboratory.cluster;

import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.HashEntity;
import org.uitto.laboratory.workload.KeyEntities;
import org.uitto.laboratory.workload.LargeStore;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.laboratory.workload.UserRecord;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.chat.Chat;
import org.uitto.samples.counter.Counter;
import org.uitto.samples.kv.KeyedStore;

/** The replicated actors that a node of the samples can run. */
public enum SampleActor {
    /** A counter. */
    COUNTER(Counter.NAME),
    /** An append log that counts bytes. */
    LEDGER(AppendLog.NAME),
    /** {@code uitto-ledgers.count} append logs, named {@code ledger-0} and so on. */
    LEDGERS(AppendLog.NAME + "-0"),
    /** A key-value store of strings. */
    KV(KeyedStore.NAME),
    /** A store of blobs, with an arbitrarily large state. */
    HOARD(LargeStore.NAME),
    /** Bank accounts, as entities. */
    ACCOUNTS(Account.KEY.group()),
    /** Entities that each store a small payload. */
    LEAVES(TextEntity.KEY.group()),
    /** The etcd server. */
    ETCD("etcd"),
    /** The Redis server. */
    REDIS("redis"),
    /** Chat rooms, with a web page. */
    CHAT(Chat.GROUP),
    /** A key-value store of strings, with one entity for each key. */
    KV_ENTITIES(KeyEntities.TYPE.group()),
    /** Entities whose requests take a chosen CPU time. */
    HASHES(HashEntity.KEY.group()),
    /** Records with a view and a unique key. */
    USERS(UserRecord.KEY.group());

    private final String id;

    SampleActor(String id) {
        this.id = id;
    }

    /** The name of the actor on every node. */
    public String id() {
        return id;
    }

    /** Starts this node's replica. */
    public void start(ActorSystem<?> system) {
        Raft raft = Raft.get(system);
        switch (this) {
            case COUNTER -> raft.start(ReplicatedActor.of(id, Counter::new));
            case LEDGER -> raft.start(ReplicatedActor.of(id, AppendLog::new));
            case LEDGERS -> {
                for (int i = 0; i < system.settings().config().getInt("uitto-ledgers.count"); i++) {
                    raft.start(ReplicatedActor.of(AppendLog.NAME + "-" + i, AppendLog::new));
                }
            }
            case KV -> raft.start(ReplicatedActor.of(id, KeyedStore::new));
            case HOARD -> raft.start(ReplicatedActor.of(id, LargeStore::new));
            case ACCOUNTS ->
                ClusterSharding.get(system).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
            case LEAVES -> ClusterSharding.get(system).init(Entity.of(TextEntity.KEY, _ -> new TextEntity()));
            case KV_ENTITIES -> ClusterSharding.get(system).init(Entity.of(KeyEntities.TYPE, _ -> new KeyedStore()));
            case HASHES -> ClusterSharding.get(system).init(Entity.of(HashEntity.KEY, _ -> new HashEntity()));
            case USERS -> UserRecord.init(system);
            case ETCD, REDIS, CHAT -> {} // Their servers start the replicas.
        }
    }
}
