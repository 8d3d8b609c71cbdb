/** TLS for the client port of a service: PEM files, renewal without a restart, and expiry warnings. */
@NullMarked
package org.uitto.tools.tls;

import org.jspecify.annotations.NullMarked;
