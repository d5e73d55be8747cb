/** The index that selects the candidates of a MaxSim search. */
@NullMarked
package io.lynse.engine.multivector;

import org.jspecify.annotations.NullMarked;
