/** Tests of the container images. docker/check.sh tests the full Compose cluster. */
@NullMarked
package io.lynse.tests.containers;

import org.jspecify.annotations.NullMarked;
