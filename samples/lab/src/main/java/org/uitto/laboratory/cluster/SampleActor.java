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
    /** A number to add to. */
    COUNTER(Counter.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(Counter.NAME, Counter::new));
        }
    },
    /** Bytes to count. */
    LEDGER(AppendLog.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(AppendLog.NAME, AppendLog::new));
        }
    },
    /** As many groups of bytes to count as {@code uitto-ledgers.count} says, {@code ledger-0} and so on. */
    LEDGERS(AppendLog.NAME + "-0") {
        @Override
        public void start(Raft raft, Config settings) {
            for (int i = 0; i < settings.getInt("uitto-ledgers.count"); i++) {
                raft.start(ReplicatedActor.of(AppendLog.NAME + "-" + i, AppendLog::new));
            }
        }
    },
    /** Texts under keys. */
    KV(KeyedStore.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(KeyedStore.NAME, KeyedStore::new));
        }
    },
    /** Bytes to keep: a state as large as one likes. */
    HOARD(LargeStore.NAME) {
        @Override
        public void start(Raft raft, Config settings) {
            raft.start(ReplicatedActor.of(LargeStore.NAME, LargeStore::new));
        }
    },
    /** Accounts, as many as one likes. */
    ACCOUNTS(Account.KEY.group()) {
        @Override
        public void start(ActorSystem<?> system) {
            ClusterSharding.get(system).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
        }
    },
    /** Bytes to keep, in as many places as one likes. */
    LEAVES(TextEntity.KEY.group()) {
        @Override
        public void start(ActorSystem<?> system) {
            ClusterSharding.get(system).init(Entity.of(TextEntity.KEY, context -> new TextEntity()));
        }
    },
    /** What etcd's clients talk to. */
    ETCD("etcd") {
        @Override
        public void start(ActorSystem<?> system) {
            // Started together with its API, by whoever serves that.
        }
    },
    /** What Redis' clients talk to. */
    REDIS("redis") {
        @Override
        public void start(ActorSystem<?> system) {
            // Started together with what serves them, by whoever does.
        }
    },
    /** Rooms to talk in, with their page. */
    CHAT("chat-rooms") {
        @Override
        public void start(Raft raft, Config settings) {
            // Its actors are started together with its page, by whoever serves that.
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

    /** Runs this node's replica. */
    public void start(ActorSystem<?> system) {
        start(Raft.get(system), system.settings().config());
    }

    /** Runs this node's replica, on a node with these {@code settings}, unless it hosts entities: these need all of their system. */
    public void start(Raft raft, Config settings) {
        throw new UnsupportedOperationException(id + " is started with its actor system");
    }
}
