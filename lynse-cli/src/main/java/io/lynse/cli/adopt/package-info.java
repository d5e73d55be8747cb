/** Copies the data of a standalone node into a cluster. */
@NullMarked
package io.lynse.cli.adopt;

import org.jspecify.annotations.NullMarked;
