/**
 * Simulates uploads, backups, restores and garbage collection on an object store that delays and
 * loses requests.
 */
@NullMarked
package io.lynse.tests.simulation.bucket;

import org.jspecify.annotations.NullMarked;
