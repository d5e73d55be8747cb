/**
 * The soak test: a steady load on three equal nodes, with kills. It compares the data with a model,
 * and checks that the use of each resource levels off.
 */
@NullMarked
package io.lynse.tests.soak;

import org.jspecify.annotations.NullMarked;
