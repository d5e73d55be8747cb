package io.lynse.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlertSettingsTest {
    @Test
    void blankValuesConfigureNoDestination() {
        assertThat(new AlertSettings("", null, " \n", "").hasDestination()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1/s3cret,",
        "ftp://127.0.0.1/s3cret,",
        "http://a:s3cret x@127.0.0.1,",
        ",s3cret",
        "http://a:b@127.0.0.1,s3cret",
        "http://127.0.0.1,s3cret x"
    })
    void anInvalidValueIsRefusedWithoutBeingPrinted(@Nullable String url, @Nullable String token) {
        assertThatThrownBy(() -> new AlertSettings(null, null, url, token))
                .hasMessageContaining("--alerts-webhook")
                .hasMessageNotContaining("s3cret")
                .hasNoCause();
    }
}
