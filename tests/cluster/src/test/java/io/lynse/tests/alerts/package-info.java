/** Tests of alert rules on log queries. */
@NullMarked
package io.lynse.tests.alerts;

import org.jspecify.annotations.NullMarked;
