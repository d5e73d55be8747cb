/** Records the write results that clients received, and checks the stored rows against them. */
@NullMarked
package io.lynse.tests.ledger;

import org.jspecify.annotations.NullMarked;
