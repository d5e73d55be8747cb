/** A client for the parts of the public HTTP API that the command line uses. */
@NullMarked
package io.lynse.cli.client;

import org.jspecify.annotations.NullMarked;
