/** Request ids and HTTP request metrics. */
@NullMarked
package io.lynse.http.meter;

import org.jspecify.annotations.NullMarked;
