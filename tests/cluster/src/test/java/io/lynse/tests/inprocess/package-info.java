/**
 * Starts shard nodes and coordinators inside the test JVM. These fixtures need product classes, so
 * they cannot be in lynse-testkit.
 */
@NullMarked
package io.lynse.tests.inprocess;

import org.jspecify.annotations.NullMarked;
