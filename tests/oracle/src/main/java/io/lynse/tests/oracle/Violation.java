package io.lynse.tests.oracle;

/**
 * Thrown when an invariant is violated. The message starts with the invariant's name, which {@code
 * PlantedBugsTest} matches.
 */
public final class Violation extends RuntimeException {

    public Violation(String invariant, String details) {
        super(invariant + ": " + details);
    }
}
