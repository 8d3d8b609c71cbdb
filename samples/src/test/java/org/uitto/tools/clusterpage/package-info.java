@NullMarked
package org.uitto.tools.clusterpage;

import org.jspecify.annotations.NullMarked;
