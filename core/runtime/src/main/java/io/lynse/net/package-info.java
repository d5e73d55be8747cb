/**
 * Calls between processes: whether the other process is running, whether a call reached the right
 * node, HTTP clients, backoff, and rate limits.
 */
@NullMarked
package io.lynse.net;

import org.jspecify.annotations.NullMarked;
