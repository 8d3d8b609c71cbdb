/** Tests of two versions of an application in one cluster. */
@NullMarked
package org.uitto.versions;

import org.jspecify.annotations.NullMarked;
