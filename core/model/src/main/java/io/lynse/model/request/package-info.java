/** What accompanies a request: its identity, deadline, cancellation and profile. */
@NullMarked
package io.lynse.model.request;

import org.jspecify.annotations.NullMarked;
