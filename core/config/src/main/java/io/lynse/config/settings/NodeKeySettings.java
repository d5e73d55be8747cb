package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The keys with which the processes of a cluster authenticate each other. */
@SettingGroup(
        topic = "coordinator",
        services = {Service.COORDINATOR, Service.NODE})
public record NodeKeySettings(
        @Env("LYNSE_SHARD_API_KEY")
                @Setting(
                        label = "KEY",
                        secret = true,
                        help =
                                "Key that a coordinator or an equal node sends to other nodes, and"
                                        + " accepts from them. An equal node without it uses"
                                        + " `--api-key`.")
                @Nullable String key,
        @Env("LYNSE_ACCEPTED_SHARD_API_KEYS")
                @Setting(
                        label = "KEY",
                        secret = true,
                        help =
                                "Additional keys to accept from other coordinators or equal nodes"
                                        + " during key rotation. A coordinator requires a shard key"
                                        + " with them. An equal node without any shard key uses"
                                        + " `--accepted-api-keys`.")
                List<String> accepted) {

    /** Omits the keys. */
    @Override
    public String toString() {
        return "NodeKeySettings";
    }
}
