/** etcd's users, roles, permissions and tokens. Nothing here depends on the store or on Raft. */
@NullMarked
package org.uitto.samples.etcd.auth;

import org.jspecify.annotations.NullMarked;
