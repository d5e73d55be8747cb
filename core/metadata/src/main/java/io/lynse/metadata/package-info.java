/**
 * The cluster metadata: its image, the commands that change it, and the rules that decide them. The
 * package is pure and uses no Spring, network or clock.
 */
@NullMarked
package io.lynse.metadata;

import org.jspecify.annotations.NullMarked;
