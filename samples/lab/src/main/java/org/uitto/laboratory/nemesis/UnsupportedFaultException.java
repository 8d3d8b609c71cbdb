package org.uitto.laboratory.nemesis;

/** Signals that this machine does not support a fault. The message names what is missing and the remedy. */
public final class UnsupportedFaultException extends Exception {
    private static final long serialVersionUID = 1;

    UnsupportedFaultException(String message) {
        super(message);
    }
}
