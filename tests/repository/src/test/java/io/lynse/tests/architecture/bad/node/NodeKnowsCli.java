package io.lynse.tests.architecture.bad.node;

import io.lynse.tests.architecture.bad.cli.CommandKnowsHttp;

public final class NodeKnowsCli {
    Object see() {
        return CommandKnowsHttp.class;
    }
}
