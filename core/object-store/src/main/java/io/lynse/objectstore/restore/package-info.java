/** Chooses the state that a restore uses, and keeps unrelated clusters out of one prefix. */
@NullMarked
package io.lynse.objectstore.restore;

import org.jspecify.annotations.NullMarked;
