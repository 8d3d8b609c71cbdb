/** TODO */
@NullMarked
package org.uitto.testkit.internal.cluster;

import org.jspecify.annotations.NullMarked;
