/** Partitions vectors into inverted lists with k-means, and chooses the lists to probe. */
@NullMarked
package io.lynse.engine.vector.ivf;

import org.jspecify.annotations.NullMarked;
