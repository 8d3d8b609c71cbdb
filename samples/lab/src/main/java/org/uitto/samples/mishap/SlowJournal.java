package org.uitto.samples.mishap;

/**
 * An alias for existing configuration files.
 *
 * @deprecated use {@link org.uitto.laboratory.faults.SlowJournal}
 */
@Deprecated
public final class SlowJournal extends org.uitto.laboratory.faults.SlowJournal {}
