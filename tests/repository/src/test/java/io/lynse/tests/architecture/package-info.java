/**
 * Dependency rules between modules and packages. Each rule is checked on the production code and on
 * a sample violation.
 */
@NullMarked
package io.lynse.tests.architecture;

import org.jspecify.annotations.NullMarked;
