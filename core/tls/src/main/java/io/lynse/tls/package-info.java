/**
 * TLS for every listener and client: a process's own certificate, and the CA certificates that it
 * trusts.
 */
@NullMarked
package io.lynse.tls;

import org.jspecify.annotations.NullMarked;
