package org.uitto.entity.internal.timers;

/**
 * Stands for the command of a one-time timer in a stash. Such a timer fires until the state removes it, so a stash has it only once, and
 * it is handled only if the state still declares it.
 */
public record FiredTimer(long keyHash) {}
