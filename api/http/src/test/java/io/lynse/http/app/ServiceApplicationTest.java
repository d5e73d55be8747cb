package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeOptions;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

class ServiceApplicationTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--tls-authority=none.pem | --tls-authority must be readable, matching PEM files",
                "--api-keys-file=none.txt | --api-keys-file: "
            })
    void anUnusableFileIsAUsageError(String flag, String reason) {
        var options = new ServeOptions();
        new CommandLine(options).parseArgs(flag);

        assertThatThrownBy(() -> ServiceApplication.checkFiles(options))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(reason);
    }
}
