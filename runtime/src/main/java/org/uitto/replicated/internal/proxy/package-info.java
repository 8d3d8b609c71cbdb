/** TODO */
@NullMarked
package org.uitto.replicated.internal.proxy;

import org.jspecify.annotations.NullMarked;
