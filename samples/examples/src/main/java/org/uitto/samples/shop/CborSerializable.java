package org.uitto.samples.shop;

/** Marks the commands, replies, events and states that {@code shop.conf} binds to Jackson CBOR. */
public interface CborSerializable {}
