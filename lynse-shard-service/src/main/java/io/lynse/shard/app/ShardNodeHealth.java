package io.lynse.shard.app;

import io.lynse.alerts.AlertLoop;
import io.lynse.backend.health.CredentialProblems;
import io.lynse.backend.health.HealthReport;
import io.lynse.backend.health.LayoutCapacities;
import io.lynse.backend.health.MemoryProblems;
import io.lynse.backend.health.StorageProblems;
import io.lynse.backend.health.TaskProblems;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineHealth;
import io.lynse.files.FileDescriptors;
import io.lynse.http.health.CapacityBeans;
import io.lynse.http.health.CapacityMonitor;
import io.lynse.http.health.HealthController;
import io.lynse.http.health.ListenerFailures;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.memory.MemoryPool;
import io.lynse.shard.diagnosis.LocalCapacities;
import io.lynse.shard.diagnosis.LocalDiagnosis;
import io.lynse.shard.member.MemberRuntime;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.restore.StandaloneRestore;
import io.lynse.storage.disk.FsyncMonitor;

import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Adds the health route to a {@link ShardNode}. */
@Configuration(proxyBeanMethods = false)
@Import(CapacityBeans.class)
class ShardNodeHealth {

    @Bean
    LayoutCapacities layoutCapacities(MemberRuntime member) {
        return new LocalCapacities(member.engine(), member.streams(), member.membership());
    }

    @Bean
    HealthController healthController(
            MemberRuntime member,
            MetadataOwner owner,
            LogSettingsService logSettings,
            AlertLoop alerts,
            ListenerFailures listeners,
            CapacityMonitor capacities,
            StandaloneRestore restore) {
        Engine engine = member.engine();
        return new HealthController(() -> {
            var assignment = member.membership().state().persistent().assignment();
            HealthReport report =
                    new LocalDiagnosis(
                                    assignment == null ? null : assignment.view().group().value(),
                                    engine.quarantine(),
                                    fatalFailure(engine, member.driver(), owner),
                                    engine.health().diskLevel(),
                                    FsyncMonitor.ofThisProcess().check(),
                                    unavailableCollections(engine.health()),
                                    !engine.health().corruptCollections().isEmpty(),
                                    member.uploader().report().orElse(null),
                                    restore.progress().orElse(null))
                            .report();
            report = TaskProblems.addTo(report, logSettings.taskFailures());
            report = CredentialProblems.addTo(report, logSettings.credentials(), Instant.now());
            report = capacities.addProblems(report);
            report =
                    MemoryProblems.addTo(
                            report, "this node", MemoryPool.ofThisProcess().limits().warnings());
            if (FileDescriptors.areExhausted())
                report = StorageProblems.addTooManyOpenFiles(report);
            return listeners.addProblems(
                    alerts.addProblems(logSettings.status().addProblems(report)));
        });
    }

    private static @Nullable String fatalFailure(
            Engine engine, MemberDriver member, MetadataOwner owner) {
        if (member.failure() != null) return "replication stopped: " + member.failure();
        if (owner.hasFailed()) return "its metadata owner has stopped";
        return engine.health().fatalFailure();
    }

    private static Map<String, String> unavailableCollections(EngineHealth health) {
        var reasons = new HashMap<String, String>();
        health.unavailableCollections()
                .forEach((name, reason) -> reasons.put(name.toString(), reason));
        return reasons;
    }
}
