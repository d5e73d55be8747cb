/** Tests of a coordinator with real metadata owners, all in one process. */
@NullMarked
package io.lynse.tests.owners;

import org.jspecify.annotations.NullMarked;
