package org.uitto.replicated.internal;

/**
 * The permanent, unique id of a command.
 *
 * @param session the session of the proxy that sent it
 * @param number its sequence number in that session
 */
record CommandKey(long session, long number) {}
