package io.lynse.cli.launcher;

import static io.lynse.cli.launcher.LauncherIT.script;
import static io.lynse.cli.launcher.LauncherIT.which;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * Runs the README's two commands on a machine without JDK 25 and Maven. A mirror on loopback serves
 * archives with the pinned names, whose programs are scripts.
 */
class BootstrapIT {

    private static final Path ROOT = Path.of("../..");

    @TempDir Path directory;

    private Path clone;
    private Path path;
    private Path cache;
    private Path archives;
    private HttpServer mirror;

    private record Result(int code, String out, String err) {}

    @BeforeEach
    void createMachine() throws Exception {
        directory = directory.toRealPath();
        clone = directory.resolve("a clone");
        path = directory.resolve("path");
        cache = directory.resolve("a user/.cache/lynse");
        for (String tool : LauncherIT.TOOLS) install(tool);
        for (String tool : List.of("curl", "tar", "gzip", "mktemp", "sha256sum", "sha512sum")) {
            install(tool);
        }
        setPlatform("Linux", "x86_64");
        for (String file :
                List.of(
                        "mvnw",
                        "bin/lynse",
                        "bin/memory.sh",
                        "bin/aot-cache.sh",
                        "bin/jvm.options",
                        ".mvn/bootstrap.sh",
                        "pom.xml")) {
            // Keep the scripts from finding this machine's JDKs.
            script(
                    clone.resolve(file),
                    Files.readString(ROOT.resolve(file))
                            .replaceAll("/(usr|opt|Library|etc)/", directory + "/none/"));
        }
        Files.copy(ROOT.resolve(".mvn/Download.java"), clone.resolve(".mvn/Download.java"));
        publishArchives();
        mirror =
                SimpleFileServer.createFileServer(
                        new InetSocketAddress("127.0.0.1", 0),
                        archives,
                        SimpleFileServer.OutputLevel.NONE);
        mirror.start();
    }

    @AfterEach
    void stopMirror() {
        mirror.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"Linux, x86_64", "Linux, aarch64", "Darwin, x86_64", "Darwin, arm64"})
    void theTestCommandDownloadsBothProgramsOnce(String system, String cpu) throws Exception {
        setPlatform(system, cpu);

        Result first = run("mvnw", "verify");
        mirror.stop(0);
        Result second = run("mvnw", "verify");

        assertThat(first.err).contains("Downloading Eclipse Temurin", "Downloading Maven");
        assertThat(first.out).startsWith("downloaded mvn verify on " + cache + "/jdk-25");
        assertThat(second).isEqualTo(new Result(0, first.out, ""));
    }

    @Test
    void theDemoBuildsAndRunsWithTheDownloadedPrograms() throws Exception {
        Result result = run("bin/lynse", "demo");

        assertThat(result.err).contains("downloaded mvn", "-Pquick");
        assertThat(result.out).contains("downloaded java", "lynse-cli-app.jar demo");
    }

    @ParameterizedTest
    @CsvSource({"3.6.3, downloaded", "3.9.11, downloaded", "3.10.0, installed"})
    void anInstalledMavenIsUsedUnlessItIsTooOld(String version, String used) throws Exception {
        script(path.resolve("mvn"), "echo installed Apache Maven " + version);

        assertThat(run("mvnw", "verify").out).startsWith(used);
    }

    @Test
    void anInstalledJdkIsUsedOnlyIfItHasACompiler() throws Exception {
        Path installed = directory.resolve("none/lib/jvm/25");
        createJdk(installed);
        assertThat(run("mvnw", "verify").out).contains(installed.toString());

        Files.delete(installed.resolve("bin/javac"));
        assertThat(run("mvnw", "verify").out).contains(cache.toString());
    }

    @Test
    void anotherJdkDownloadsIfCurlAndWgetAreMissing() throws Exception {
        Files.delete(path.resolve("curl"));
        script(path.resolve("javac"), "");
        script(
                path.resolve("java"),
                "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");

        assertThat(run("bin/lynse", "--jdk-home").out).startsWith(cache + "/jdk-25");
    }

    @Test
    void aChangedArchiveIsNotInstalled() throws Exception {
        try (var files = Files.list(archives)) {
            for (Path file : files.toList()) Files.writeString(file, "<html>Sign in</html>");
        }

        Result result = run("mvnw", "verify");

        assertThat(result.code).isEqualTo(1);
        assertThat(result.err).contains("checksum", "not installed");
        assertThat(cache).isEmptyDirectory();
    }

    @Test
    void anOfflineMachineGetsAdviceWithoutTheMirrorsPassword() throws Exception {
        mirror.stop(0);

        Result result = run("bin/lynse", "demo");

        assertThat(result.code).isEqualTo(1);
        assertThat(result.err)
                .contains("cannot download", "LYNSE_DOWNLOAD_MIRROR", "temurin-25-jdk")
                .doesNotContain("secret");
        assertThat(cache).isEmptyDirectory();
    }

    private void publishArchives() throws Exception {
        archives = Files.createDirectory(directory.resolve("archives"));
        createJdk(directory.resolve("linux"));
        createJdk(directory.resolve("mac/Contents/Home"));
        script(
                directory.resolve("maven/bin/mvn"),
                """
                echo "downloaded mvn $* on $JAVA_HOME"
                mkdir -p tools/cli/target && touch tools/cli/target/lynse-cli-app.jar
                """);
        var checksums = new StringBuilder();
        for (String line : Files.readAllLines(ROOT.resolve(".mvn/checksums.txt"))) {
            String name = line.substring(line.lastIndexOf(' ') + 1);
            String content = name.replaceAll(".*(linux|mac|maven).*", "$1");
            Path archive = archives.resolve(name);
            var tar = new ProcessBuilder("tar", "-czf", archive.toString(), content);
            assertThat(tar.directory(directory.toFile()).start().waitFor()).isZero();
            byte[] digest =
                    MessageDigest.getInstance("SHA-" + line.indexOf(' ') * 4)
                            .digest(Files.readAllBytes(archive));
            checksums.append(HexFormat.of().formatHex(digest) + "  " + name + "\n");
        }
        Files.writeString(clone.resolve(".mvn/checksums.txt"), checksums);
    }

    private static void createJdk(Path home) throws Exception {
        script(home.resolve("bin/java"), "echo downloaded java \"$@\"");
        script(home.resolve("bin/javac"), "");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
    }

    private void install(String tool) throws Exception {
        script(path.resolve(tool), "exec " + which(tool) + " \"$@\"");
    }

    private void setPlatform(String system, String cpu) throws Exception {
        script(path.resolve("uname"), "[ $1 = -s ] && echo " + system + " || echo " + cpu);
    }

    private Result run(String program, String argument) throws Exception {
        Path out = directory.resolve("out.txt");
        Path err = directory.resolve("err.txt");
        var builder =
                new ProcessBuilder(clone.resolve(program).toString(), argument)
                        .directory(clone.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", path.toString());
        builder.environment().put("HOME", directory.resolve("a user").toString());
        builder.environment()
                .put(
                        "LYNSE_DOWNLOAD_MIRROR",
                        "http://user:secret@127.0.0.1:" + mirror.getAddress().getPort());
        return new Result(builder.start().waitFor(), Files.readString(out), Files.readString(err));
    }
}
