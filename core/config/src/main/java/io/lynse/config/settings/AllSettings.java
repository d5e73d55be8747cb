package io.lynse.config.settings;

import io.lynse.config.definition.Definition;

import java.util.List;

/** The list of all settings. */
public final class AllSettings {

    /** The records, in the order of {@code --help}. */
    public static final List<Class<? extends Record>> GROUPS =
            List.of(
                    ServerSettings.class,
                    ClusterBlock.class,
                    ProcessSettings.class,
                    HttpApiSettings.class,
                    TlsSettings.class,
                    ClientSettings.class,
                    OidcSettings.class,
                    LogApiSettings.class,
                    SyslogSettings.class,
                    AlertSettings.class,
                    EmbeddingSettings.class,
                    QdrantSettings.class,
                    StoreSettings.class,
                    RestoreSettings.class,
                    MaintenanceSettings.class,
                    LoggingSettings.class,
                    AuditSettings.class,
                    ShardSettings.class,
                    PlacementSettings.class,
                    GrpcSettings.class,
                    CoordinationSettings.class,
                    NodeKeySettings.class,
                    HealthSettings.class,
                    ReadSettings.class);

    public static final List<Definition> DEFINITIONS =
            GROUPS.stream().flatMap(group -> Definition.of(group).stream()).toList();

    private AllSettings() {}
}
