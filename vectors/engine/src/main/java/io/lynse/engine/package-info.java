/**
 * Vector collections as a dataset of lynse-storage, and the engine that searches them. Uses no
 * network and no framework.
 */
@NullMarked
package io.lynse.engine;

import org.jspecify.annotations.NullMarked;
