package io.lynse.tests.chart;

import io.lynse.config.definition.Service;
import io.lynse.config.settings.AllSettings;

import java.util.Set;
import java.util.stream.Collectors;

/** The environment variables that the services read. */
final class ProductSettings {

    private ProductSettings() {}

    static Set<String> ofShards() {
        return of(Service.SHARD);
    }

    static Set<String> ofCoordinators() {
        return of(Service.COORDINATOR);
    }

    /**
     * Returns only the variables of command-line flags, as listed by {@code lynse serve --help}.
     */
    static Set<String> ofFlags() {
        return AllSettings.DEFINITIONS.stream()
                .filter(setting -> !setting.flags().isEmpty())
                .flatMap(setting -> setting.variables().stream())
                .collect(Collectors.toSet());
    }

    private static Set<String> of(Service service) {
        return AllSettings.DEFINITIONS.stream()
                .filter(setting -> setting.appliesTo(service))
                .flatMap(setting -> setting.allVariables().stream())
                .collect(Collectors.toSet());
    }
}
