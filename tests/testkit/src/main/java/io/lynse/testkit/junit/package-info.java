/** Settings that JUnit loads as services in every module that uses the testkit. */
@NullMarked
package io.lynse.testkit.junit;

import org.jspecify.annotations.NullMarked;
