/** An HTTP client for the tests of a node or a cluster. */
@NullMarked
package io.lynse.testkit.http;

import org.jspecify.annotations.NullMarked;
