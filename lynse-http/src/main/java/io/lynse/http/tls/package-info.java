/** TLS configuration: a process's own certificate, and the CA certificates that it trusts. */
@NullMarked
package io.lynse.http.tls;

import org.jspecify.annotations.NullMarked;
