package io.lynse.qdrant.model;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.UnknownFieldSet;

import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.StrictModeConfigOrBuilder;

import java.util.List;

/**
 * Accesses the strict mode setting {@code require_tenant_filter}. The messages of Qdrant 1.19 lack
 * it, so it is an unknown field with the number that Qdrant 1.21 uses. Newer clients can therefore
 * read it, and older releases of Lynse preserve it.
 */
public final class TenantFilterSetting {
    public static final String KEY = "require_tenant_filter";
    private static final int FIELD_NUMBER = 23;

    private TenantFilterSetting() {}

    public static boolean isField(Descriptor type, int number) {
        return number == FIELD_NUMBER && type.equals(StrictModeConfig.getDescriptor());
    }

    public static boolean isSet(StrictModeConfigOrBuilder limits) {
        return !values(limits).isEmpty();
    }

    public static boolean isRequired(StrictModeConfigOrBuilder limits) {
        return isSet(limits) && values(limits).getLast() != 0;
    }

    /** Sets the value, and removes all other unknown fields. */
    public static void set(StrictModeConfig.Builder limits, boolean isRequired) {
        var value = UnknownFieldSet.Field.newBuilder().addVarint(isRequired ? 1 : 0).build();
        limits.setUnknownFields(UnknownFieldSet.newBuilder().addField(FIELD_NUMBER, value).build());
    }

    private static List<Long> values(StrictModeConfigOrBuilder limits) {
        return limits.getUnknownFields().getField(FIELD_NUMBER).getVarintList();
    }
}
