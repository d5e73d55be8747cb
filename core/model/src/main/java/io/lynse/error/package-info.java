/** The closed list of errors, the exception that carries them, and their gRPC mapping. */
@NullMarked
package io.lynse.error;

import org.jspecify.annotations.NullMarked;
