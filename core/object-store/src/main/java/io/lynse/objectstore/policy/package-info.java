/** The rules that decide which objects to upload and which objects to delete. */
@NullMarked
package io.lynse.objectstore.policy;

import org.jspecify.annotations.NullMarked;
