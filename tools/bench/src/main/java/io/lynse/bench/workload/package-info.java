/**
 * The commands {@code lynse bench vectors}, {@code application}, {@code agents}, {@code
 * collections} and {@code month}, whose figures are published. All but the last also send their
 * workload to a peer.
 */
@NullMarked
package io.lynse.bench.workload;

import org.jspecify.annotations.NullMarked;
