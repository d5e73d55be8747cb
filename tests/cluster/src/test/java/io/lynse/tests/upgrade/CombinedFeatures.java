package io.lynse.tests.upgrade;

import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import java.io.IOException;
import java.util.List;

/** Runs each step for several sets of features, in their order. */
record CombinedFeatures(List<AddedFeatures> parts) implements AddedFeatures {
    @Override
    public void create() throws IOException {
        for (AddedFeatures part : parts) part.create();
    }

    @Override
    public boolean hasIdleStreams() {
        return parts.stream().anyMatch(AddedFeatures::hasIdleStreams);
    }

    @Override
    public List<Operation> operations() {
        return parts.stream().flatMap(part -> part.operations().stream()).toList();
    }

    @Override
    public void continueAfterRestart() throws IOException {
        for (AddedFeatures part : parts) part.continueAfterRestart();
    }

    @Override
    public void continueAfterUpgrade() throws IOException {
        for (AddedFeatures part : parts) part.continueAfterUpgrade();
    }

    @Override
    public void continueAfterRollback() throws IOException {
        for (AddedFeatures part : parts) part.continueAfterRollback();
    }

    @Override
    public void continueAfterFinalization() throws IOException {
        for (AddedFeatures part : parts) part.continueAfterFinalization();
    }

    @Override
    public void useNewFormats() throws IOException {
        for (AddedFeatures part : parts) part.useNewFormats();
    }

    @Override
    public List<Operation> backupChecks() {
        return parts.stream().flatMap(part -> part.backupChecks().stream()).toList();
    }

    @Override
    public void verifyAll() throws IOException {
        for (AddedFeatures part : parts) part.verifyAll();
    }
}
