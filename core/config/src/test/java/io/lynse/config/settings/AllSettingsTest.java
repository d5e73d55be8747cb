package io.lynse.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Service;

import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import java.util.Map;
import java.util.Objects;

class AllSettingsTest {

    @Test
    void namesAreUnique() {
        assertThat(AllSettings.DEFINITIONS.stream().flatMap(setting -> setting.flags().stream()))
                .doesNotHaveDuplicates();
        assertThat(
                        AllSettings.DEFINITIONS.stream()
                                .map(Definition::yamlKey)
                                .filter(Objects::nonNull))
                .doesNotHaveDuplicates();
    }

    /** A default is written once, but both Spring and the flag's syntax read it. */
    @Test
    void springAndTheFlagsReadTheSameDefaults() {
        for (Service service : Service.values()) {
            Map<String, Object> ofFlags = new ServeOptions(service).springProperties();
            for (Class<? extends Record> group : AllSettings.GROUPS) {
                if (!group.isAnnotationPresent(ConfigurationProperties.class)) continue;
                assertThat(bind(group, ofFlags)).isEqualTo(bind(group, Map.of()));
            }
        }
    }

    private static Object bind(Class<?> group, Map<String, Object> properties) {
        return new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate(group.getAnnotation(ConfigurationProperties.class).value(), group);
    }
}
