/** The training run from which {@code bin/lynse prepare} creates the JVM's AOT caches. */
@NullMarked
package io.lynse.aot;

import org.jspecify.annotations.NullMarked;
