package org.uitto.replicated;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorSystem;

/**
 * Kept for configurations that name this type.
 *
 * @deprecated remove {@code uitto.proxy.mailbox.mailbox-type} from your configuration
 */
@Deprecated
public final class ProxyMailbox extends org.uitto.replicated.internal.proxy.ProxyMailbox {
    /** Called by Pekko to create the mailbox type. */
    public ProxyMailbox(ActorSystem.Settings settings, Config config) {
        super(settings, config);
    }
}
