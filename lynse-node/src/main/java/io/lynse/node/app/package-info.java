/** Starts an equal node: a replica host and a coordinator in one process. */
@NullMarked
package io.lynse.node.app;

import org.jspecify.annotations.NullMarked;
