/** Implements {@code lynse status}: reads the state of a cluster, and formats it. */
@NullMarked
package io.lynse.cli.status;

import org.jspecify.annotations.NullMarked;
