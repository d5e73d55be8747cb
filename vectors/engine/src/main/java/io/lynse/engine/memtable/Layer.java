package io.lynse.engine.memtable;

/** A memtable in a view, with the overlay that records which lower rows it overrides. */
public record Layer(MemtableState rows, Overlay overlay) {}
