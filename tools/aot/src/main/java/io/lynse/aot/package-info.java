/**
 * Steps that prepare a service before it runs: the training run from which {@code bin/lynse
 * prepare} creates the JVM's AOT caches, and the trimming of libraries for the container images.
 */
@NullMarked
package io.lynse.aot;

import org.jspecify.annotations.NullMarked;
