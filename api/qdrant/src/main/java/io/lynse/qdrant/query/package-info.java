/**
 * Serves Qdrant's universal query, and the older search and recommend requests. {@code Planner}
 * validates a request into a tree of stages, and {@code StageRunner} runs the tree on the backend.
 */
@NullMarked
package io.lynse.qdrant.query;

import org.jspecify.annotations.NullMarked;
