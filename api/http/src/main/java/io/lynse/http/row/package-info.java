/** The routes that read, count and delete stored rows. */
@NullMarked
package io.lynse.http.row;

import org.jspecify.annotations.NullMarked;
