/** Copies the data of a standalone node or of a whole cluster into a cluster. */
@NullMarked
package io.lynse.cli.adopt;

import org.jspecify.annotations.NullMarked;
