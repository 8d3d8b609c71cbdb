/** TODO */
@NullMarked
package org.uitto.replicated.internal.session;

import org.jspecify.annotations.NullMarked;
