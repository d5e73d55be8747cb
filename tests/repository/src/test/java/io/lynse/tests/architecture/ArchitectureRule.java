package io.lynse.tests.architecture;

import com.tngtech.archunit.lang.ArchRule;

/**
 * An architecture rule, with a sample class that violates it.
 *
 * @param rule must hold for every production class
 * @param offender simple name of the class under the package {@code bad} that violates the rule
 */
record ArchitectureRule(String name, ArchRule rule, String offender) {

    @Override
    public String toString() {
        return name;
    }
}
