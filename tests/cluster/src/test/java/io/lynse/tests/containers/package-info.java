/**
 * Tests of the container images and the Compose file. docker/check.sh tests the full Compose
 * cluster.
 */
@NullMarked
package io.lynse.tests.containers;

import org.jspecify.annotations.NullMarked;
