package io.lynse.tests.architecture.bad.engine.log;

public final class CacheWithOwnLimit {
    long bytesMax() {
        return Runtime.getRuntime().maxMemory() / 8;
    }
}
