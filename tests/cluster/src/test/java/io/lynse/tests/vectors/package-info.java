/** Tests the features of collections through the native API. */
@NullMarked
package io.lynse.tests.vectors;

import org.jspecify.annotations.NullMarked;
