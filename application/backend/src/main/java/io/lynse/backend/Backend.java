package io.lynse.backend;

import io.lynse.error.LynseException;
import io.lynse.model.request.ReadContext;

/**
 * The operations that a service provides to the HTTP API, grouped by capability. A shard node and a
 * coordinator each provide one. The HTTP layer validates request shapes, limits and names. The
 * implementations validate against stored state (dimensions, existence), and validate each batch
 * again.
 *
 * <p>Every operation blocks until it completes or its deadline passes. Callers run on virtual
 * threads. Failures are thrown as {@link LynseException}. A write that returns is durable and
 * visible to every later read, unless that read's {@link ReadContext} is marked as unconfirmed.
 */
public record Backend(
        CatalogOperations catalog,
        WriteOperations writes,
        SearchOperations search,
        ReadOperations reads,
        MaintenanceOperations maintenance,
        VectorFieldOperations vectorFields,
        TextOperations text,
        BlobOperations blobs,
        FilterOperations filters,
        ValueOperations values) {}
