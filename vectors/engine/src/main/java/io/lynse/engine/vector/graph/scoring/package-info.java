/** The compact codes of a graph's vectors, and the kernels that score them. */
@NullMarked
package io.lynse.engine.vector.graph.scoring;

import org.jspecify.annotations.NullMarked;
