package io.lynse.http.app;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What an empty node or cluster restores when it starts. Existing data is never replaced.
 *
 * @param fromBucket whether to restore the newest state in the object store
 * @param fromBackup the name of the backup to restore, or empty
 * @param acceptDataLoss whether to leave out what the store has lost
 */
@ConfigurationProperties("lynse.restore")
public record RestoreSettings(
        @DefaultValue("false") boolean fromBucket,
        @DefaultValue("") String fromBackup,
        @DefaultValue("false") boolean acceptDataLoss) {
    public boolean isRequested() {
        return fromBucket || !fromBackup.isEmpty();
    }
}
