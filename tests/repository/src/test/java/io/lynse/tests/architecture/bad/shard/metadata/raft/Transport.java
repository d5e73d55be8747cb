package io.lynse.tests.architecture.bad.shard.metadata.raft;

public final class Transport {}
