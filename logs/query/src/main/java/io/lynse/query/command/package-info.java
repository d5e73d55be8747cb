/** The commands of log queries. Each file parses, describes and runs one command or family. */
@NullMarked
package io.lynse.query.command;

import org.jspecify.annotations.NullMarked;
