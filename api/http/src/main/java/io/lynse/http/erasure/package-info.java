/** The routes that erase deleted rows. */
@NullMarked
package io.lynse.http.erasure;

import org.jspecify.annotations.NullMarked;
