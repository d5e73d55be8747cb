/** API keys, their roles, the access check of each request, and the audit log. */
@NullMarked
package io.lynse.http.auth;

import org.jspecify.annotations.NullMarked;
