/** Log ingest for all protocols: scans bodies into events, and splits the events by shard group. */
@NullMarked
package io.lynse.ingest;

import org.jspecify.annotations.NullMarked;
