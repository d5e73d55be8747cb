/**
 * Implements {@code lynse ingest}, which reads log files and pipes and sends their lines or records
 * in batches.
 */
@NullMarked
package io.lynse.cli.ingest;

import org.jspecify.annotations.NullMarked;
