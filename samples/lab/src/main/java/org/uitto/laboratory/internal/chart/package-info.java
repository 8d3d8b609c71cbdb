/** The SVG writer of all reports. */
@NullMarked
package org.uitto.laboratory.internal.chart;

import org.jspecify.annotations.NullMarked;
