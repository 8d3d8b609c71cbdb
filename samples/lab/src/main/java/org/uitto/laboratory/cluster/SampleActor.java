package org.uitto.laboratory.cluster;

import com.typesafe.config.Config;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.laboratory.workload.AppendLog;
import org.uitto.laboratory.workload.LargeStore;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.counter.Counter;
import org.uitto.samples.kv.KeyedStore;

/** The replicated actors that a node of the samples can run. */
public enum SampleActor {
    /** A counter. */
    COUNTER(Counter.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(Counter.NAME, Counter::new));
        }
    },
    /** An append log that counts bytes. */
    LEDGER(AppendLog.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(AppendLog.NAME, AppendLog::new));
        }
    },
    /** {@code uitto-ledgers.count} append logs, named {@code ledger-0} and so on. */
    LEDGERS(AppendLog.NAME + "-0") {
        @Override
        public void start(Raft raft, Config settings) {
            for (int i = 0; i < settings.getInt("uitto-ledgers.count"); i++) {
                raft.start(ReplicatedActor.of(AppendLog.NAME + "-" + i, AppendLog::new));
            }
        }
    },
    /** A key-value store of strings. */
    KV(KeyedStore.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(KeyedStore.NAME, KeyedStore::new));
        }
    },
    /** A store of blobs, with an arbitrarily large state. */
    HOARD(LargeStore.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(LargeStore.NAME, LargeStore::new));
        }
    },
    /** Bank accounts, as entities. */
    ACCOUNTS(Account.KEY.group()) {
        @Override
        public void start(ActorSystem<?> system) {
            ClusterSharding.get(system).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
        }
    },
    /** Entities that each store a small payload. */
    LEAVES(TextEntity.KEY.group()) {
        @Override
        public void start(ActorSystem<?> system) {
            ClusterSharding.get(system).init(Entity.of(TextEntity.KEY, context -> new TextEntity()));
        }
    },
    /** The etcd server. */
    ETCD("etcd") {
        @Override
        public void start(ActorSystem<?> system) {
            // The etcd server starts the replica.
        }
    },
    /** The Redis server. */
    REDIS("redis") {
        @Override
        public void start(ActorSystem<?> system) {
            // The Redis server starts the replicas.
        }
    },
    /** Chat rooms, with a web page. */
    CHAT("chat-rooms") {
        @Override
        public void start(Raft raft, Config settings) {
            // The chat's web server starts the replicas.
        }
    };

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
        start(Raft.get(system), system.settings().config());
    }

    /** Starts this node's replica with {@code settings}. Not supported for entities, which need the actor system. */
    public void start(Raft raft, Config settings) {
        throw new UnsupportedOperationException(id + " needs an actor system to start: use start(ActorSystem)");
    }
}
