/** The routes that read log streams: queries, live tail and the catalogue. */
@NullMarked
package io.lynse.http.logs;

import org.jspecify.annotations.NullMarked;
