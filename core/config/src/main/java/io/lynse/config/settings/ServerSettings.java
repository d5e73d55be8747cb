package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.HostPort;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;

import org.springframework.boot.context.properties.bind.DefaultValue;

/** The keys of {@code lynse server} that supply its {@link ProcessSettings}. */
@SettingGroup(topic = "node", services = Service.NODE, hasFlags = false)
public record ServerSettings(
        @Env("LYNSE_LISTEN")
                @Setting(
                        syntax = Syntax.LISTEN,
                        help =
                                "HTTP address. `:PORT` means all interfaces, and `PORT` means"
                                        + " `localhost`. The cluster port uses the same host.")
                @DefaultValue(LISTEN)
                HostPort listen,
        @Env("LYNSE_DATA_DIR")
                @Setting(help = "Data directory, [created](#file-permissions) if it is missing.")
                @DefaultValue(DATA_DIR)
                String dataDir) {

    public static final String LISTEN = "localhost:3100";
    public static final String DATA_DIR = "~/.local/share/lynse";
}
