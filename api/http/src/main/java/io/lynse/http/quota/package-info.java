/** The quotas on what a key stores across the cluster: bytes, collections and streams. */
@NullMarked
package io.lynse.http.quota;

import org.jspecify.annotations.NullMarked;
