package io.lynse.http.quota;

import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.KeyQuota;

/**
 * The reason for a refusal.
 *
 * @param used the use before the request
 * @param added what the request would add
 * @param ofDefinitions whether the amounts are those of definitions instead of data
 */
record Excess(
        Allowance allowance, KeyQuota.Kind kind, long used, long added, boolean ofDefinitions) {
    Excess(Allowance allowance, KeyQuota.Kind kind, long used, long added) {
        this(allowance, kind, used, added, false);
    }

    /**
     * @param showsUse false if the use includes that of other tenants
     */
    String message(boolean showsUse) {
        String advice =
                switch (kind) {
                    case MAX_COLLECTIONS -> "Drop a collection";
                    case MAX_STREAMS -> "Drop a stream";
                    default ->
                            ofDefinitions
                                    ? "This quota also limits definitions. Shorten descriptions"
                                            + " and properties, or drop collections and aliases"
                                    : "Drop data, delete snapshots, or delete rows and compact"
                                            + " their collection";
                };
        String use =
                showsUse ? ": it uses %s, and the request would add %s".formatted(used, added) : "";
        return "The API key '%s' has reached its quota %s=%s%s. %s. Or raise the quota in the keys file."
                .formatted(
                        allowance.name(), kind.label(), allowance.quota().limit(kind), use, advice);
    }
}
