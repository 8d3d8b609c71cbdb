package org.uitto.laboratory.chaos;

/**
 * The result of checking one property.
 *
 * @param name the property, in a few words
 * @param isOk whether it holds
 * @param detail the supporting figures, or the violation
 */
record PropertyCheckResult(String name, boolean isOk, String detail) {}
