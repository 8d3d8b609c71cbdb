package org.uitto.laboratory.workload;

import org.uitto.entity.EntityTypeKey;
import org.uitto.samples.kv.KeyedStore;

/** The keyed store as entities: each holds the one key that is its id. */
public final class KeyEntities {
    /** The entity type. */
    public static final EntityTypeKey<KeyedStore.Command> TYPE = EntityTypeKey.create(KeyedStore.Command.class, "Key");

    private KeyEntities() {}
}
