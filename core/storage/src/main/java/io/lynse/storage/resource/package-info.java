/** Threads and rate limits that all replicas of a process share. */
@NullMarked
package io.lynse.storage.resource;

import org.jspecify.annotations.NullMarked;
