/** The recent history of a process, in memory: cluster events and samples of its request load. */
@NullMarked
package io.lynse.http.history;

import org.jspecify.annotations.NullMarked;
