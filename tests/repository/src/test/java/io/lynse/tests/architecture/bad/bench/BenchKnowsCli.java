package io.lynse.tests.architecture.bad.bench;

import io.lynse.tests.architecture.bad.cli.CommandKnowsHttp;

public final class BenchKnowsCli {
    Object see() {
        return CommandKnowsHttp.class;
    }
}
