/** Restores nodes, groups and clusters from an object store. */
@NullMarked
package io.lynse.tests.restore;

import org.jspecify.annotations.NullMarked;
