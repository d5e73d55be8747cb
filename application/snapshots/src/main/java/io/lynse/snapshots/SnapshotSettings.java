package io.lynse.snapshots;

import io.lynse.memory.RequestMemory;

import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The settings of the snapshot routes. A limit of 0 means unlimited.
 *
 * @param root the directory below which all snapshots and exports must lie
 * @param vectorsMax the maximum number of rows in a loaded collection
 * @param vectorBytesMax the maximum size of the main and named vectors in a loaded collection
 * @param memories supplies the memory for one backend call
 */
public record SnapshotSettings(
        Path root, long vectorsMax, long vectorBytesMax, Supplier<RequestMemory> memories) {}
