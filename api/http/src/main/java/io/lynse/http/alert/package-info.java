/** The routes of alert rules. */
@NullMarked
package io.lynse.http.alert;

import org.jspecify.annotations.NullMarked;
