/** The import and export commands, which copy rows between files and a collection. */
@NullMarked
package io.lynse.cli.transfer;

import org.jspecify.annotations.NullMarked;
