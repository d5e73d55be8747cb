/**
 * Starts nodes and clusters as real processes through {@code bin/lynse}, and provides their ports,
 * folders and certificates.
 */
@NullMarked
package io.lynse.testkit.process;

import org.jspecify.annotations.NullMarked;
