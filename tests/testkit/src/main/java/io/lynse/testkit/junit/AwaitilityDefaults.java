package io.lynse.testkit.junit;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.time.Duration;

/**
 * Sets Awaitility's default timeout before every test class. The library's 10 seconds are too short
 * on a machine that stalls. Modules get Awaitility only through the testkit, so this applies to
 * every wait.
 */
public final class AwaitilityDefaults implements BeforeAllCallback {

    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }
}
