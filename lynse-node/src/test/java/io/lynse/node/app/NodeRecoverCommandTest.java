package io.lynse.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class NodeRecoverCommandTest {
    @Test
    void aDirectoryWithoutMetadataIsRefusedAndLeftEmpty(@TempDir Path directory) {
        List<String> args = List.of("--data-dir", directory.toString(), "--accept-data-loss");

        assertThat(NodeRecoverCommand.run(args, Map.of("HOME", directory.toString()))).isEqualTo(2);
        assertThat(directory).isEmptyDirectory();
    }
}
