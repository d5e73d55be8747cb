/** The command line of the servers: flags, the precedence of sources, and help. */
@NullMarked
package io.lynse.config.command;

import org.jspecify.annotations.NullMarked;
