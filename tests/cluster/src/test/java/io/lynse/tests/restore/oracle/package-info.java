/** Runs the restore oracle against real processes and a faulty object store. */
@NullMarked
package io.lynse.tests.restore.oracle;

import org.jspecify.annotations.NullMarked;
