/** Log ingest: decodes request bodies into events, and splits them by shard group. */
@NullMarked
package io.lynse.http.ingest;

import org.jspecify.annotations.NullMarked;
