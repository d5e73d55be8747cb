/**
 * The {@code lynse bench cluster} command: an HTTP load generator for any server with LynseDB's
 * API. The generator often shares its cores with the server, so it encodes every request before
 * timing starts and parses response bodies after timing ends.
 */
@NullMarked
package io.lynse.bench.cluster;

import org.jspecify.annotations.NullMarked;
