/** The backup routes and the sweep loop, which a standalone node and a coordinator share. */
@NullMarked
package io.lynse.http.backup;

import org.jspecify.annotations.NullMarked;
