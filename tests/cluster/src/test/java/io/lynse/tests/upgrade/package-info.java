/** Upgrades of a running cluster from the previous release to this build, with real processes. */
@NullMarked
package io.lynse.tests.upgrade;

import org.jspecify.annotations.NullMarked;
