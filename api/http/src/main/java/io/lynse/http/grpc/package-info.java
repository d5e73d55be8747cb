/** Unary gRPC calls over the servlet API, so that they pass the same filters as HTTP requests. */
@NullMarked
package io.lynse.http.grpc;

import org.jspecify.annotations.NullMarked;
