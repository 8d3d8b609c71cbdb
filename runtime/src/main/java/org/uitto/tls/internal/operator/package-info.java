/** TODO */
@NullMarked
package org.uitto.tls.internal.operator;

import org.jspecify.annotations.NullMarked;
