/** The product's releases and their data formats. */
@NullMarked
package io.lynse.model.version;

import org.jspecify.annotations.NullMarked;
