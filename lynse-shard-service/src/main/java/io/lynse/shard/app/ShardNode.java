package io.lynse.shard.app;

import io.lynse.backend.Backend;
import io.lynse.config.settings.GrpcSettings;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.config.settings.MaintenanceSettings;
import io.lynse.config.settings.PlacementSettings;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.config.settings.ShardSettings;
import io.lynse.engine.Engine;
import io.lynse.error.IoErrors;
import io.lynse.http.app.BootFeatures;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.RequestBudgets;
import io.lynse.http.app.RestoreFilter;
import io.lynse.http.app.ServiceInfo;
import io.lynse.http.auth.CredentialFiles;
import io.lynse.http.backup.BackupRoutes;
import io.lynse.http.erasure.ErasureRoutes;
import io.lynse.loki.LokiRoutes;
import io.lynse.maintenance.backup.BackupSource;
import io.lynse.maintenance.compaction.CollectionSurvey;
import io.lynse.maintenance.compaction.CompactionLoop;
import io.lynse.maintenance.compaction.RowExpiry;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.net.NodeHostName;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shard.backup.StandaloneBackupSource;
import io.lynse.shard.database.CollectionLimits;
import io.lynse.shard.database.EngineBackend;
import io.lynse.shard.database.StandaloneErasures;
import io.lynse.shard.grpc.GrpcWebBridge;
import io.lynse.shard.grpc.MemberClients;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.host.HostDirectory;
import io.lynse.shard.member.MemberResources;
import io.lynse.shard.member.MemberRuntime;
import io.lynse.shard.member.MemberSettings;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.shard.metadata.RaftSnapshotFormatCheck;
import io.lynse.shard.metrics.DiskMetrics;
import io.lynse.shard.metrics.IndexMetrics;
import io.lynse.shard.metrics.MemberMetrics;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.restore.StandaloneRestore;
import io.lynse.shippers.ShipperRoutes;
import io.lynse.shippers.syslog.SyslogBeans;
import io.lynse.snapshots.SnapshotService;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DataDirectoryException;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.log.LogSettings;
import io.lynse.tls.Tls;
import io.lynse.wire.GrpcWeb;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AbstractDependsOnBeanFactoryPostProcessor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.server.servlet.ServletWebServerFactory;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.util.function.SingletonSupplier;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The object graph of a shard node. Beans are closed in reverse order: the listeners first, and the
 * engine last, with a final checkpoint.
 *
 * <p>A test can start a node in its own JVM as {@link ShardMain} does:
 *
 * <pre>{@code
 * var node = ServiceApplication.of(new ServeOptions(), ShardNode.class,
 *         Map.of("lynse.data-dir", dir, "server.port", 0, "lynse.grpc.port", 0)).run();
 * }</pre>
 *
 * <p>The bound ports are {@code local.server.port} and {@code lynse.grpc.local-port} in its
 * environment. Without {@code lynse.grpc.port}, the gRPC port is derived from the HTTP port, as
 * coordinators expect. Closing the context stops the node as SIGTERM does.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ShardSettings.class, PlacementSettings.class, GrpcSettings.class})
@Import({
    BootFeatures.class,
    ShipperRoutes.class,
    SyslogBeans.class,
    HttpApi.class,
    LokiRoutes.class,
    BackupRoutes.class,
    ErasureRoutes.class,
    ShardNodeHealth.class,
    ShardNodeStreams.class,
    StandaloneOverview.class,
    StandaloneQdrant.class
})
public class ShardNode {

    private static final Logger log = LoggerFactory.getLogger(ShardNode.class);

    /** The directory of the metadata owner's files. */
    private static final String METADATA = "metadata";

    @Bean
    MemberSettings memberSettings(ShardSettings shard, LogApiSettings logs, ConfiguredStore store) {
        return new MemberSettingsFactory(shard).members(logs, store);
    }

    @Bean
    @DependsOn("memoryPool")
    MemberResources memberResources(
            ShardSettings settings, MemberSettings members, Credentials credentials) {
        return new MemberResources(
                settings.dataDir(), members, MemberClients.separate(credentials));
    }

    @Bean
    Engine engine(ShardSettings settings, MemberResources resources) {
        if (HostDirectory.isHostDirectory(settings.dataDir())) {
            throw new StorageOpenException(
                    "the data directory "
                            + settings.dataDir()
                            + " belongs to a 'lynse server' node; start it with 'lynse server', or"
                            + " specify another directory");
        }
        refuseNewerData(settings.dataDir());
        if (settings.adoptCopy()) adoptCopy(settings.dataDir());
        Engine engine = resources.openEngine(settings.dataDir(), LogSettings.DEFAULT);
        resources.engines.startDiskReserve(settings.dataDir());
        return engine;
    }

    /** Checks the files that are opened after the engine, whose recovery changes the directory. */
    private static void refuseNewerData(Path directory) {
        if (!Files.isDirectory(directory)) return;
        try {
            NodeMembership.requireSupported(directory);
            RaftSnapshotFormatCheck.requireSupported(directory.resolve(METADATA));
        } catch (IOException | UncheckedIOException unreadable) {
            throw new ShardStartupException(
                    "cannot read the data directory "
                            + directory
                            + ": "
                            + IoErrors.describe(unreadable),
                    unreadable);
        }
    }

    /**
     * Gives a copied data directory a new node id. The stored address is replaced by the first view
     * that lists the new id at this node's address, and the node stays inactive until then. The
     * source node's metadata owner state is not inherited.
     */
    private static void adoptCopy(Path directory) {
        try {
            DataDirectory.adoptCopy(directory, METADATA)
                    .ifPresent(original ->
                            log.atWarn()
                                    .addKeyValue("directory", directory)
                                    .addKeyValue("original", original)
                                    .log("assigned a new node id to a copied data" + " directory"));
        } catch (DataDirectoryException unusable) {
            throw new ShardStartupException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    @Bean
    MemberRuntime member(Engine engine, MemberResources resources) {
        try {
            return MemberRuntime.start(engine, resources);
        } catch (IOException unusable) {
            throw new ShardStartupException(IoErrors.describe(unusable), unusable);
        }
    }

    @Bean
    NodeMembership membership(MemberRuntime member) {
        return member.membership();
    }

    /** The runtime closes the driver, after the uploads. */
    @Bean(destroyMethod = "")
    MemberDriver driver(MemberRuntime member) {
        return member.driver();
    }

    @Bean
    Credentials credentials(
            PlacementSettings placement,
            HttpApiSettings api,
            Tls tls,
            ShardSettings shard,
            CredentialFiles files) {
        return new Credentials(
                api.keys(),
                tls,
                new NodeHostName(shard.hostName()),
                placement.resolveMachine(),
                files::status);
    }

    /** The owner is idle until this node is made a metadata owner. */
    @Bean
    MetadataOwner owner(Engine engine, Credentials credentials) {
        Path metadataDirectory = engine.directory().resolve(METADATA);
        try {
            return MetadataOwner.start(
                    metadataDirectory,
                    engine.nodeId(),
                    OwnerSettings.DEFAULT,
                    credentials.channels());
        } catch (IOException unusable) {
            throw cannotOpenMetadata(metadataDirectory, unusable);
        } catch (RuntimeException corrupt) {
            // Ratis reports corrupt and unreadable files with unchecked exceptions.
            if (IoErrors.isPermissionDenied(corrupt))
                throw cannotOpenMetadata(metadataDirectory, corrupt);
            throw new ShardStartupException(
                    "the cluster metadata in "
                            + metadataDirectory
                            + " is corrupt: "
                            + IoErrors.describe(corrupt)
                            + ". If other metadata owners are intact, move that directory away and"
                            + " this node will fetch the metadata from them",
                    corrupt);
        }
    }

    private static ShardStartupException cannotOpenMetadata(Path directory, Exception cause) {
        return new ShardStartupException(
                "cannot open the cluster metadata in "
                        + directory
                        + ": "
                        + IoErrors.describe(cause, directory),
                cause);
    }

    /** The member must run first: it sets the commit rule of the log, which a restore replaces. */
    @Bean
    StandaloneRestore standaloneRestore(
            MemberRuntime member,
            MemberResources resources,
            ConfiguredStore store,
            RestoreSettings settings,
            GrpcSettings grpc) {
        var restore =
                new StandaloneRestore(
                        member.engine().storage(), member.membership(), resources.clock);
        restore.start(store, settings, grpc.enabled());
        return restore;
    }

    @Bean
    FilterRegistrationBean<RestoreFilter> restoreFilter(
            ObjectProvider<StandaloneRestore> provider) {
        // Filters are created with the web server, which must not open the engine.
        Supplier<StandaloneRestore> restore = SingletonSupplier.of(provider::getObject);
        return RestoreFilter.registration(() -> restore.get().progress());
    }

    @Bean
    BackupSource backupSource(MemberRuntime member) {
        return new StandaloneBackupSource(member.membership(), member.uploader());
    }

    @Bean
    ErasureTarget erasureTarget(MemberRuntime member) {
        return new StandaloneErasures(member.engine(), member.membership());
    }

    @Bean(initMethod = "start")
    CompactionLoop compactionLoop(
            @Qualifier("backend") Backend backend,
            CollectionSurvey survey,
            MemberRuntime member,
            SnapshotService snapshots,
            LogSettingsService settings,
            MaintenanceSettings maintenance,
            MeterRegistry registry) {
        return new CompactionLoop(
                backend.catalog(),
                backend.reads(),
                backend.maintenance(),
                survey,
                new RowExpiry(
                        backend.catalog(),
                        backend.reads(),
                        backend.filters(),
                        survey,
                        settings::rowExpiryTime,
                        InstantSource.system(),
                        registry),
                () ->
                        member.membership().state().persistent().assignment() == null
                                && snapshots.isIdle(),
                maintenance.compactionInterval());
    }

    @Bean
    Backend backend(MemberRuntime member, MemberResources resources, HttpApiSettings api) {
        return EngineBackend.create(
                member.engine(),
                member.membership(),
                resources.clock,
                new CollectionLimits(api.maxCollectionVectors(), api.maxCollectionVectorBytes()),
                member.uploader()::uploadAfterCheckpoint);
    }

    /** Lets a member rejoin its group before the web server and the routes are created. */
    @Bean
    static BeanFactoryPostProcessor grpcBeforeHttp() {
        return new AbstractDependsOnBeanFactoryPostProcessor(
                ServletWebServerFactory.class, "grpc") {};
    }

    @Bean(initMethod = "rejoin")
    GrpcLifecycle grpc(
            MemberRuntime member,
            MemberResources resources,
            MetadataOwner owner,
            RequestBudgets budgets,
            GrpcSettings settings,
            Credentials credentials,
            WebServerApplicationContext web) {
        return new GrpcLifecycle(member, resources, owner, budgets, settings, credentials, web);
    }

    /** Serves gRPC calls over HTTP for coordinators that cannot reach the gRPC port. */
    @Bean
    ServletRegistrationBean<GrpcWebBridge> grpcWebBridge(
            GrpcLifecycle grpc, Credentials credentials) {
        return new ServletRegistrationBean<>(
                new GrpcWebBridge(grpc::server, credentials.hostName()), GrpcWeb.PATH + "/*");
    }

    @Bean
    DrainLifecycle drain(MemberDriver member, MetadataOwner owner, ShardSettings settings) {
        return new DrainLifecycle(member, owner, settings.stopWait());
    }

    /**
     * The node is ready once both listeners are up, because engine recovery finishes earlier. A
     * quarantined node stays alive to report the problem, but is never ready. A node whose member
     * has failed is not ready either, until {@link FatalErrorShutdown} stops it.
     */
    @Bean
    ServiceInfo serviceInfo(
            ShardSettings settings,
            GrpcLifecycle grpc,
            Engine engine,
            MemberDriver member,
            StandaloneRestore restore,
            MetadataOwner owner) {
        return ServiceInfo.node(
                settings.dataDir(),
                () ->
                        grpc.isRunning()
                                && engine.quarantine() == null
                                && member.failure() == null
                                && restore.progress().isEmpty()
                                && !owner.hasFailed(),
                () ->
                        restore.progress().isPresent()
                                ? Map.of(
                                        "trouble",
                                        "this node is being restored from the object store")
                                : readinessDetails(engine, member, owner));
    }

    /**
     * Returns the details for the readiness response. A node with a full disk still serves reads,
     * and one failed collection does not affect the others. Such a node is ready, and these details
     * describe what is degraded.
     */
    private static Map<String, Object> readinessDetails(
            Engine engine, MemberDriver member, MetadataOwner owner) {
        String problem = engine.health().fatalFailure();
        if (member.failure() != null) {
            problem =
                    "replication stopped after a fatal error, and the process will exit to be"
                            + " restarted: "
                            + member.failure();
        }
        if (problem == null && owner.hasFailed()) {
            problem = "this node's metadata owner has stopped; check the log and restart the node";
        }
        var details = new TreeMap<String, Object>();
        if (problem != null) details.put("trouble", problem);
        if (engine.quarantine() != null) return details;
        String disk =
                engine.health().isStalled()
                        ? "log waits for room"
                        : engine.health().disk().level().text();
        if (!disk.equals("ok")) {
            details.put("disk", disk);
            details.put("disk_free_bytes", engine.health().disk().freeBytes());
        }
        var unavailable = new TreeMap<String, Object>();
        engine.health()
                .unavailableCollections()
                .forEach((name, reason) -> unavailable.put(name.toString(), reason));
        if (!unavailable.isEmpty()) details.put("unavailable_collections", unavailable);
        return details;
    }

    @Bean
    MemberMetrics memberMetrics(MemberRuntime member, GrpcLifecycle grpc) {
        return member.metrics(grpc::staleCalls, Tags.empty());
    }

    @Bean
    DiskMetrics diskMetrics(Engine engine) {
        return new DiskMetrics(() -> List.of(engine));
    }

    @Bean
    IndexMetrics indexMetrics(Engine engine, PrometheusRegistry registry) {
        var metrics = new IndexMetrics(() -> Map.of(Labels.EMPTY, engine));
        registry.register(metrics);
        return metrics;
    }
}
