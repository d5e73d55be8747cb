/** {@code lynse bench engine}: measures the engine on this machine, without HTTP and gRPC. */
@NullMarked
package io.lynse.bench;

import org.jspecify.annotations.NullMarked;
