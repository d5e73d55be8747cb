/** Tests API keys, key rotation and TLS. */
@NullMarked
package io.lynse.tests.processes.security;

import org.jspecify.annotations.NullMarked;
