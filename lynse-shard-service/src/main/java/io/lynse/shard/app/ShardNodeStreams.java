package io.lynse.shard.app;

import io.lynse.alerts.AlertLoop;
import io.lynse.backend.status.StreamCensus;
import io.lynse.backend.status.StreamSizes;
import io.lynse.backend.status.Upgrade;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.engine.catalog.Catalog;
import io.lynse.http.alert.AlertRoutes;
import io.lynse.http.auth.CredentialFiles;
import io.lynse.http.retention.DropStreamController;
import io.lynse.http.retention.RetentionController;
import io.lynse.http.saved.SavedObjectRoutes;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.maintenance.retention.RetentionLoop;
import io.lynse.maintenance.retention.RuleLoop;
import io.lynse.maintenance.retention.StreamDrops;
import io.lynse.memory.IdentityMemo;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.shard.database.StandaloneLogBackend;
import io.lynse.shard.database.StandaloneLogDeployment;
import io.lynse.shard.database.StandaloneSavedObjects;
import io.lynse.shard.member.MemberResources;
import io.lynse.shard.member.MemberRuntime;
import io.lynse.shard.metrics.StreamServiceMetrics;
import io.lynse.shard.restore.StandaloneRestore;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Adds log streams to a {@link ShardNode}. */
@Configuration(proxyBeanMethods = false)
@Import({SavedObjectRoutes.class, AlertRoutes.class})
class ShardNodeStreams {
    @Bean
    StandaloneLogBackend logBackend(MemberRuntime member, LogApiSettings logs) {
        return new StandaloneLogBackend(
                member.engine(),
                member.membership(),
                member.streams(),
                logs.flushThreshold().toBytes());
    }

    @Bean(initMethod = "start")
    LogSettingsService logSettingsService(
            MemberRuntime member,
            StandaloneLogBackend backend,
            StandaloneRestore restore,
            CredentialFiles credentials,
            LogApiSettings logs) {
        var needsExpiryClock = new IdentityMemo<>(ShardNodeStreams::needsExpiryClock);
        return new LogSettingsService(
                new StandaloneLogDeployment(
                        member.membership(),
                        member.streams(),
                        backend,
                        restore::summary,
                        logs.retention(),
                        () ->
                                restore.progress().isEmpty()
                                        && needsExpiryClock.get(member.engine().catalog())),
                "this node",
                logs,
                credentials::status,
                member.engine().storage().directory().resolve("retention.clock"));
    }

    private static boolean needsExpiryClock(Catalog catalog) {
        return catalog.collections().stream()
                .map(collection -> catalog.properties(collection.id()).values())
                .anyMatch(CollectionProperties::needExpiryClock);
    }

    @Bean
    StandaloneSavedObjects savedObjectStorage(MemberRuntime member) {
        return new StandaloneSavedObjects(member.engine(), member.membership());
    }

    @Bean
    AlertLoop.RoleSource alertRole(MemberRuntime member, StandaloneRestore restore) {
        return () -> {
            boolean standalone = member.membership().state().persistent().assignment() == null;
            return standalone && restore.progress().isEmpty()
                    ? AlertLoop.Role.LEADER
                    : AlertLoop.Role.NONE;
        };
    }

    @Bean
    RetentionController retentionController(LogSettingsService settings) {
        return new RetentionController(settings);
    }

    @Bean
    DropStreamController dropStreamController(StandaloneLogBackend backend) {
        return new DropStreamController(new StreamDrops(backend));
    }

    @Bean(initMethod = "start")
    RetentionLoop retentionLoop(StandaloneLogBackend backend, LogSettingsService settings) {
        return new RetentionLoop(backend, settings);
    }

    @Bean(initMethod = "start")
    RuleLoop ruleLoop(StandaloneLogBackend backend, LogSettingsService settings) {
        return new RuleLoop(backend, settings);
    }

    @Bean
    StandaloneStatusController standaloneStatusController(
            StandaloneRestore restore,
            Upgrade upgrade,
            MemberRuntime member,
            StandaloneLogBackend backend,
            LogSettingsService settings) {
        return new StandaloneStatusController(
                restore,
                member.engine(),
                new StreamCensus(backend::shards, _ -> true, StreamSizes.byQuery(), () -> 1),
                settings,
                upgrade,
                member.uploader());
    }

    @Bean
    StreamServiceMetrics streamServiceMetrics(MemberResources resources) {
        return new StreamServiceMetrics(resources.streams);
    }
}
