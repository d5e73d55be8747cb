/** API keys, their roles, the access policy of the HTTP routes, and the audit log. */
@NullMarked
package io.lynse.http.auth;

import org.jspecify.annotations.NullMarked;
