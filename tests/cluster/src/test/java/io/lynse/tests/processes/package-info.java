/**
 * End-to-end tests. They start real processes through {@code bin/lynse}, kill and restart them, and
 * always clean them up.
 */
@NullMarked
package io.lynse.tests.processes;

import org.jspecify.annotations.NullMarked;
