/**
 * The {@code lynse} command and its subcommands, which use the public HTTP API like any other
 * client.
 */
@NullMarked
package io.lynse.cli;

import org.jspecify.annotations.NullMarked;
