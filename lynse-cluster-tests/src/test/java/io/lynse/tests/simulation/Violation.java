package io.lynse.tests.simulation;

/** A rule was broken. */
public final class Violation extends RuntimeException {

    public Violation(String rule, String what) {
        super(rule + ": " + what);
    }
}
