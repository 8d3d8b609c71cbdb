/** Tests of the serialization of application values that need libraries on which the runtime does not depend. */
@NullMarked
package org.uitto.values;

import org.jspecify.annotations.NullMarked;
