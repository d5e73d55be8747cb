/** The tokens of an OpenID Connect provider: its signing keys, and the check of a token. */
@NullMarked
package io.lynse.http.token;

import org.jspecify.annotations.NullMarked;
