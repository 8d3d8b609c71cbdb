package org.uitto.laboratory.journalbench;

/**
 * The workload for a journal and its disk.
 *
 * @param shape the write pattern
 * @param writers the number of events in flight
 * @param eventBytes the size of an event, without journal overhead
 */
record BenchParameters(WritePattern shape, int writers, int eventBytes) {}
