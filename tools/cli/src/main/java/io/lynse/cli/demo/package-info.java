/**
 * Implements {@code lynse demo}, which starts a local cluster, loads real data and shows example
 * searches.
 */
@NullMarked
package io.lynse.cli.demo;

import org.jspecify.annotations.NullMarked;
