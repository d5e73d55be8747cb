/** The requests of web pages: CORS, and the refusal of writes from foreign origins. */
@NullMarked
package io.lynse.http.origin;

import org.jspecify.annotations.NullMarked;
