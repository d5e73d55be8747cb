package io.lynse.tests.architecture.bad.shard.replication;

import io.lynse.tests.architecture.bad.engine.Engine;

public final class ReplicationKnowsEngine {
    Object see() {
        return Engine.class;
    }
}
