/** The disk store of entities, on RocksDB. Applications select it with {@code uitto.entities.store}. */
@NullMarked
package org.uitto.rocksdb.internal;

import org.jspecify.annotations.NullMarked;
