/** Tests of the whole system: API compatibility, replication and real processes. */
@NullMarked
package io.lynse.tests;

import org.jspecify.annotations.NullMarked;
