/** TODO */
@NullMarked
package org.uitto.internal.admin;

import org.jspecify.annotations.NullMarked;
