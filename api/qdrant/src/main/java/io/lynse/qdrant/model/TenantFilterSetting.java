package io.lynse.qdrant.model;

import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.StrictModeConfigOrBuilder;

/**
 * Accesses the strict mode setting {@code require_tenant_filter}. It is stored as a {@link
 * NewerField}, so newer clients can read it, and older releases of Lynse preserve it.
 */
public final class TenantFilterSetting {
    public static final String KEY = "require_tenant_filter";

    private TenantFilterSetting() {}

    public static boolean isSet(StrictModeConfigOrBuilder limits) {
        return NewerField.REQUIRE_TENANT_FILTER.varint(limits) != null;
    }

    public static boolean isRequired(StrictModeConfigOrBuilder limits) {
        Long value = NewerField.REQUIRE_TENANT_FILTER.varint(limits);
        return value != null && value != 0;
    }

    /** Sets the value, and removes all other unknown fields. */
    public static void set(StrictModeConfig.Builder limits, boolean isRequired) {
        NewerField.REQUIRE_TENANT_FILTER.set(limits, isRequired ? 1 : 0);
    }
}
