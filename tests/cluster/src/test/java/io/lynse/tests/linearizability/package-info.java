/** Records histories of metadata calls under faults, and checks that they are linearizable. */
@NullMarked
package io.lynse.tests.linearizability;

import org.jspecify.annotations.NullMarked;
