package org.uitto.replicated.internal.behavior;

/** A behavior of Uitto that serves many classes of states, so that its type arguments do not show the class. */
public interface StateClassProvider {
    Class<?> declaredStateClass();
}
