/** Reads and writes etcd's database file, which is also its snapshot format. */
@NullMarked
package org.uitto.samples.etcd.database;

import org.jspecify.annotations.NullMarked;
