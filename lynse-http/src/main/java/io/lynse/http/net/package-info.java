/** Network probes that check whether another process is running. */
@NullMarked
package io.lynse.http.net;

import org.jspecify.annotations.NullMarked;
