package org.uitto.laboratory.journalbench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** A write load on a journal, which can be run repeatedly. */
interface WriteLoadGenerator {
    /** Runs all writers for about {@code duration}. */
    Measurement run(Duration duration) throws IOException, InterruptedException, TimeoutException;

    /** Closes the journal. */
    void stop() throws IOException, InterruptedException, TimeoutException;
}
