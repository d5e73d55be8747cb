package io.lynse.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests {@code bin/lynse} with a temporary project directory and PATH. The {@code java} and {@code
 * mvn} commands are scripts that print their arguments, so nothing is started or built.
 */
class LauncherIT {

    static final String SHARD = "lynse-shard-service";
    static final String COORDINATOR = "lynse-coordinator-service";
    static final String NODE = "lynse-node";
    static final String CLI = "lynse-cli";
    static final String BENCH = "lynse-bench";
    static final int NO_RESULT = 75;
    static final List<String> TOOLS =
            List.of(
                    "awk", "tr", "dirname", "grep", "find", "head", "cat", "rm", "env", "touch",
                    "mkdir", "mv", "cp", "ln");

    @TempDir Path directory;

    Path home;
    Path jdk;
    Path path;

    @BeforeEach
    void makeProject() throws IOException {
        directory = directory.toRealPath();
        home = directory.resolve("a project");
        jdk = directory.resolve("jdk-25");
        path = Files.createDirectories(directory.resolve("path"));
        for (String tool : TOOLS) script(path.resolve(tool), "exec " + which(tool) + " \"$@\"");
        // Like readlink on macOS before 12.3, this stub has no -f option.
        script(path.resolve("readlink"), "[ $# = 1 ] && exec " + which("readlink") + " \"$1\"");
        script(path.resolve("uname"), "echo Linux");
        script(path.resolve("ps"), "echo /sbin/init");
        script(
                jdk.resolve("bin/java"),
                """
                case $1 in @*) grep '^-' "${1#@}" && shift ;; esac
                for word in "$@"; do echo "$word"; done
                echo "pid $$"
                """);
        Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"25.0.3\"\n");
        Files.createDirectories(home.resolve("bin"));
        // Keep the launcher from reading this machine's system directories.
        for (String file : List.of("bin/lynse", "bin/memory.sh", "bin/aot-cache.sh")) {
            String text =
                    Files.readString(Path.of("../..", file))
                            .replaceAll("/(usr|opt|Library|proc|sys)/", directory + "/none/");
            script(home.resolve(file), text);
        }
        Files.copy(Path.of("../../bin/jvm.options"), home.resolve("bin/jvm.options"));
        Files.writeString(home.resolve("pom.xml"), "<project/>");
        script(jdk.resolve("bin/javac"), "");
        script(
                home.resolve(".mvn/bootstrap.sh"),
                Files.readString(Path.of("../../.mvn/bootstrap.sh")));
        // Without checksums, nothing is downloaded. BootstrapIT tests the downloads.
        Files.createFile(home.resolve(".mvn/checksums.txt"));
        for (String module : List.of(SHARD, COORDINATOR, NODE, CLI, BENCH)) {
            Files.createDirectories(folder(module).resolve("src/main/java"));
            Files.writeString(folder(module).resolve("src/main/java/A.java"), "class A {}");
            Files.createDirectories(jar(module).getParent());
            Files.writeString(jar(module), "jar");
            Files.setLastModifiedTime(
                    jar(module), FileTime.fromMillis(System.currentTimeMillis() + 60_000));
        }
    }

    // Columns: command line, environment, the module whose jar must start, and the arguments passed
    // to it.
    static final List<Arguments> ROLES =
            List.of(
                    arguments("serve --port 1", Map.of(), SHARD, List.of("--port", "1")),
                    arguments("run --port 1", Map.of(), SHARD, List.of("--port", "1")),
                    arguments("serve --role single", Map.of(), SHARD, List.of("--role", "single")),
                    arguments(
                            "serve --role coordinator",
                            Map.of(),
                            COORDINATOR,
                            List.of("--role", "coordinator")),
                    arguments(
                            "serve --port=1 --role=coordinator",
                            Map.of(),
                            COORDINATOR,
                            List.of("--port=1", "--role=coordinator")),
                    arguments("serve", Map.of("LYNSE_ROLE", "coordinator"), COORDINATOR, List.of()),
                    arguments(
                            "serve --role single",
                            Map.of("LYNSE_ROLE", "coordinator"),
                            SHARD,
                            List.of("--role", "single")),
                    arguments(
                            "serve --config coordinator.ini",
                            Map.of(),
                            COORDINATOR,
                            List.of("--config", "coordinator.ini")),
                    arguments(
                            "serve --config=coordinator.json",
                            Map.of(),
                            COORDINATOR,
                            List.of("--config=coordinator.json")),
                    arguments(
                            "serve --config shard.ini",
                            Map.of(),
                            SHARD,
                            List.of("--config", "shard.ini")),
                    arguments(
                            "serve --config coordinator.ini",
                            Map.of("LYNSE_ROLE", "single"),
                            SHARD,
                            List.of("--config", "coordinator.ini")),
                    arguments(
                            "serve --config missing.ini",
                            Map.of(),
                            SHARD,
                            List.of("--config", "missing.ini")),
                    arguments("serve --help", Map.of(), SHARD, List.of("--help")),
                    arguments(
                            "bench engine --json",
                            Map.of("LYNSE_ROLE", "coordinator"),
                            BENCH,
                            List.of("engine", "--json")),
                    arguments("backup list", Map.of(), CLI, List.of("backup", "list")),
                    arguments(
                            "backup restore b serve --role coordinator",
                            Map.of(),
                            COORDINATOR,
                            List.of("--restore-from-backup", "b", "--role", "coordinator")),
                    arguments("status --url x", Map.of(), CLI, List.of("status", "--url", "x")),
                    arguments("--help", Map.of(), CLI, List.of("--help")),
                    arguments("", Map.of("LYNSE_ROLE", "coordinator"), CLI, List.of()));

    @ParameterizedTest(name = "lynse {0} {1}")
    @FieldSource("ROLES")
    void startsTheRightJar(
            String command,
            Map<String, String> environment,
            String module,
            List<String> expectedArguments)
            throws Exception {
        Files.writeString(
                directory.resolve("coordinator.ini"),
                "; role = single\n[server]\nport = 1\nrole = coordinator\n");
        Files.writeString(
                directory.resolve("coordinator.json"),
                "{\"server\": {\"port\": 1, \"role\": \"coordinator\"}}");
        Files.writeString(directory.resolve("shard.ini"), "# role = coordinator\nrole = single\n");
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        environment,
                        command.isEmpty() ? List.of() : List.of(command.split(" ")));
        assertThat(result.code).as(result.err).isZero();
        int jar = result.out.indexOf("-jar");
        assertThat(result.out.get(jar + 1)).isEqualTo(jar(module).toString());
        assertThat(result.out.subList(jar + 2, result.out.size() - 1)).isEqualTo(expectedArguments);
        assertThat(result.out.subList(0, jar))
                .contains(
                        "-Xmx512m",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow");
        assertThat(result.out.contains("jdk.incubator.vector"))
                .isEqualTo(module.equals(SHARD) || module.equals(BENCH));
    }

    @Test
    void restoreFromCopiesRunsTheImportAndThenTheNode() throws Exception {
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of(),
                        List.of(
                                "backup",
                                "restore",
                                "b",
                                "--from-copy",
                                "serve",
                                "--from-copy=a b",
                                "serve",
                                "--port",
                                "1"));

        assertThat(result.code).as(result.err).isZero();
        assertThat(result.out)
                .containsSequence(
                        jar(NODE).toString(),
                        "backup",
                        "import",
                        "b",
                        "--ignore-other-options",
                        "--from-copy",
                        "serve",
                        "--from-copy=a b")
                .containsSequence(
                        jar(SHARD).toString(), "--restore-from-backup", "b", "--port", "1");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true", "UTF-16BE,false"})
    void findsTheRoleInFilesSavedOnWindows(Charset charset, boolean byteOrderMark)
            throws Exception {
        String startDirectory = byteOrderMark ? "\uFEFF" : "";
        Files.writeString(
                directory.resolve("a.ini"),
                startDirectory + "role = coordinator\r\n# Zürich\r\n",
                charset);
        Files.writeString(
                directory.resolve("a.json"),
                startDirectory + "{\r\n\"role\":\r\n\"coordinator\"\r\n}",
                charset);
        assertThat(serve("--config", "a.ini")).contains(jar(COORDINATOR).toString());
        assertThat(serve("--config", "a.json")).contains(jar(COORDINATOR).toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a.ini  | [other]~role = coordinator                                      | false
                    a.ini  | role = coordinator~[server]~role = single                       | false
                    a.ini  | role=coordinator~[other]~role = single                          | true
                    a.ini  | api_key = my role = coordinator                                 | false
                    a.json | {"server": {"role": "single"}, "role": "coordinator"}           | false
                    a.json | {"server": {"api_key": "}", "role": "coordinator"}, "role": ""} | true
                    a.JSON | {"role": "coordinator", "server": {"port": 1}}                  | true
                    a.json | {"api_key": "a, role: coordinator"}                             | false
                    """)
    void readsTheRoleAsTheServiceDoes(String name, String lines, boolean coordinator)
            throws Exception {
        Files.writeString(directory.resolve(name), lines.replace('~', '\n'));
        assertThat(serve("--config", name))
                .contains(jar(coordinator ? COORDINATOR : SHARD).toString());
    }

    @ParameterizedTest(name = "{0} MB")
    @CsvSource({
        "512,128,2048",
        "768,256,2048",
        "1024,512,2048",
        "2048,512,2048",
        "8192,2048,2048",
        "24576,6144,3072",
        "524288,30720,65536"
    })
    void sizesMemoryFromTheMachine(long machineMb, int heapMb, int directMb) throws Exception {
        setMachineMemory(machineMb);
        assertThat(serve())
                .contains("-Xmx" + heapMb + "m", "-XX:MaxDirectMemorySize=" + directMb + "m");
    }

    @ParameterizedTest(name = "{0} MB")
    @CsvSource({"512,128", "1024,512", "1536,1024", "2048,1024", "6144,1536"})
    void theChartsFloorLeavesMemoryBesideTheHeap(long machineMb, int heapMb) throws Exception {
        setMachineMemory(machineMb);
        var chart = Map.of("JDK_JAVA_OPTIONS", "-Dlynse.heap-floor-mb=1024 -Dx=1");
        assertThat(run(home.resolve("bin/lynse"), chart, List.of("serve")).out)
                .contains("-Xmx" + heapMb + "m", "-XX:MinHeapSize=64m");
    }

    @ParameterizedTest
    @CsvSource({"LYNSE_JAVA_OPTS", "JAVA_TOOL_OPTIONS"})
    void aSmallMachineStillStartsWithALargeInitialHeap(String variable) throws Exception {
        setMachineMemory(960);
        assertThat(
                        run(
                                        home.resolve("bin/lynse"),
                                        Map.of(variable, "-Xms512m"),
                                        List.of("serve"))
                                .out)
                .contains("-Xmx512m");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "-Dx=1,-Xmx512m",
        "-Dlynse.heap-floor-mb=1024,-Xmx1024m",
        "-XX:+UseSerialGC,-Xmx512m",
        "-Xmx300m,",
        "-Dpassword=p@ss,-Xmx512m",
        "-Xms1g,-XX:MaxRAMPercentage=25",
        "-Dlynse.heap-floor-mb=1024 -Xmn100m,-XX:MaxRAMPercentage=50",
        "-XX:MaxRAMPercentage=40,",
        "@/etc/lynse/java.options,"
    })
    void theImagesUseTheSameRuleUnlessTheUserSetsASize(String userOptions, String heap)
            throws Exception {
        setMachineMemory(2048);
        Path start = installImageScripts();
        script(path.resolve("java"), "printf '%s\\n' \"$@\"");

        List<String> arguments =
                run(start, Map.of("JDK_JAVA_OPTIONS", userOptions), List.of("--port", "1")).out;

        assertThat(arguments).startsWith("@jvm.options").endsWith("-jar", "app.jar", "--port", "1");
        assertThat(arguments.stream().filter(word -> word.matches("-Xmx.*|-XX:MaxRAM.*")).findAny())
                .isEqualTo(Optional.ofNullable(heap));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theImagesPassOnVariablesThatAShellDrops() throws Exception {
        setMachineMemory(2048);
        Path start = installImageScripts();
        script(path.resolve("env"), "printf '%s\\n' \"$@\"");
        var variables = Map.of("lynse.graph-memory", "2 GB", "PEM", "x\ny.z=1");

        assertThat(run(start, variables, List.of()).out)
                .startsWith("lynse.graph-memory=2 GB", "java", "@jvm.options");
    }

    @ParameterizedTest(name = "{0} MB, set to {1}")
    @CsvSource({"512,,131072", "1024,,131072", "1024,65536,65536", "2048,,default"})
    void aSmallMachineReturnsFreedNativeMemoryAtOnce(long machineMb, String own, String threshold)
            throws Exception {
        setMachineMemory(machineMb);
        String printThreshold = "echo \"${MALLOC_MMAP_THRESHOLD_:-default}\"";
        script(jdk.resolve("bin/java"), printThreshold);
        Map<String, String> variables =
                own == null ? Map.of() : Map.of("MALLOC_MMAP_THRESHOLD_", own);

        assertThat(run(home.resolve("bin/lynse"), variables, List.of("serve")).out)
                .containsExactly(threshold);

        script(path.resolve("java"), printThreshold);
        assertThat(run(installImageScripts(), variables, List.of()).out).containsExactly(threshold);
    }

    private Path installImageScripts() throws IOException {
        Files.copy(home.resolve("bin/memory.sh"), directory.resolve("memory.sh"));
        Path start = directory.resolve("start.sh");
        script(start, Files.readString(Path.of("../../docker/start.sh")));
        return start;
    }

    @ParameterizedTest(name = "{0}, {1} = {2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0::/               | memory.max                     | 4294967296          | 1024
                    0::/a/b            | a/b/memory.max                 | 4294967296          | 1024
                    0::/a/b            | a/memory.max                   | 4294967296          | 1024
                    0::/a/b            | other/memory.max               | 4294967296          | 6144
                    0::/a              | a/memory.max                   | max                 | 6144
                    0::/a              | a/memory.max                   | 68719476736         | 6144
                    4:memory:/a        | memory/a/memory.limit_in_bytes | 4294967296          | 1024
                    4:cpu,memory:/host | memory/memory.limit_in_bytes   | 4294967296          | 1024
                    4:memory:/         | memory/memory.limit_in_bytes   | 9223372036854771712 | 6144
                    """)
    void respectsTheCgroupLimit(String cgroup, String limitFile, String limit, int heapMb)
            throws Exception {
        setMachineMemory(24_576);
        systemFile("self/cgroup", "9:pids:/\n" + cgroup);
        systemFile("fs/cgroup/" + limitFile, limit);
        assertThat(serve()).contains("-Xmx" + heapMb + "m");
    }

    @ParameterizedTest(name = "{0} MB")
    @CsvSource({"1024,12", "8192,3", "524288,1"})
    void aLargerHeapLimitDoesNotSpeedUpHeapGrowth(long machineMb, int ratio) throws Exception {
        setMachineMemory(machineMb);
        assertThat(serve()).contains("-XX:InitialHeapSize=64m", "-XX:GCTimeRatio=" + ratio);
    }

    @ParameterizedTest(name = "{0} cores")
    @CsvSource({"2,1", "8,7", "64,12"})
    void moreCoresTolerateLessPauseTime(int cores, int ratio) throws Exception {
        setMachineMemory(262_144);
        script(path.resolve("getconf"), "echo " + cores);
        assertThat(serve()).contains("-XX:GCTimeRatio=" + ratio);
    }

    @ParameterizedTest
    @CsvSource({
        "LYNSE_JAVA_OPTS,-Xmx64m",
        "LYNSE_JAVA_OPTS,-XX:MinHeapFreeRatio=60",
        "LYNSE_JAVA_OPTS,-XX:+UseParallelGC",
        "JDK_JAVA_OPTIONS,-Xms400m"
    })
    void leavesHeapGrowthToAUserWhoTunesTheHeap(String variable, String option) throws Exception {
        assertThat(run(home.resolve("bin/lynse"), Map.of(variable, option), List.of("serve")).out)
                .contains("-jar")
                .noneMatch(
                        word -> word.matches("-XX:(.*HeapSize|MaxHeapFreeRatio|GCTimeRatio)=.*"));
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx1g,true",
        "-XX:G1NewSizePercent=30,false",
        "-XX:NewRatio=2,false",
        "-Xmn200m,false",
        "@options,false"
    })
    void limitsTheYoungGenerationUnlessTheUserSizesIt(String option, boolean limited)
            throws Exception {
        var environment = Map.of("JDK_JAVA_OPTIONS", option);
        assertThat(run(home.resolve("bin/lynse"), environment, List.of("serve")).out)
                .contains("-jar")
                .filteredOn("-XX:G1MaxNewSizePercent=20"::equals)
                .hasSize(limited ? 1 : 0);
    }

    @Test
    void theDemoAndTheBenchmarkKeepTheMinimumHeap() throws Exception {
        setMachineMemory(24_576);
        for (String command : List.of("demo", "bench")) {
            assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of(command)).out)
                    .contains("-Xmx512m");
        }
    }

    @Test
    void setsNoHeapSizeIfTheUserSetsAPercentage() throws Exception {
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of("LYNSE_JAVA_OPTS", "-XX:MaxRAMPercentage=40"),
                        List.of("serve"));
        assertThat(result.out)
                .contains("-XX:MaxRAMPercentage=40")
                .noneMatch(word -> word.startsWith("-Xmx"));
    }

    @Test
    void onMacOsUsesSysctlAndNoLinuxFlag() throws Exception {
        assertThat(serve()).contains("-XX:+UseTransparentHugePages");
        script(path.resolve("uname"), "echo Darwin");
        script(path.resolve("sysctl"), "[ \"$*\" = '-n hw.memsize' ] && echo 17179869184");
        assertThat(serve()).contains("-Xmx4096m").doesNotContain("-XX:+UseTransparentHugePages");
    }

    @Test
    @EnabledOnOs(OS.LINUX) // the options of script(1) differ on macOS
    void reportsATerminalOnlyIfStandardOutputIsOne() throws Exception {
        assertThat(serve()).doesNotContain("-Dlynse.terminal=true");
        Path tool = Path.of("/usr/bin/script");
        assumeTrue(Files.isExecutable(tool), "script(1) is needed to open a pseudo-terminal");
        String command = "'" + home.resolve("bin/lynse") + "' serve </dev/null";
        assertThat(run(tool, Map.of(), List.of("-qc", command, "/dev/null")).out)
                .contains("-Dlynse.terminal=true");
    }

    @Test
    void replacesItselfWithTheJvm() throws Exception {
        RunResult result = run(home.resolve("bin/lynse"), Map.of(), List.of("serve"));
        assertThat(result.out.getLast()).isEqualTo("pid " + result.pid);
    }

    @Test
    void theUsersJvmOptionsComeLastAndWin() throws Exception {
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of("LYNSE_JAVA_OPTS", "-Xmx2g -Dx=y"),
                        List.of("serve"));
        assertThat(result.out).containsSubsequence("-Xmx512m", "-Xmx2g", "-Dx=y", "-jar");
    }

    @Test
    void readsTheJvmOptionsFromTheirFile() throws Exception {
        Path file = home.resolve("bin/jvm.options");
        Files.writeString(file, "# -Dcommented=out\n\n-Dx=y\n");
        assertThat(serve()).startsWith("-Dx=y", "--add-modules", "jdk.incubator.vector");

        Files.delete(file);
        RunResult missing = run(home.resolve("bin/lynse"), Map.of(), List.of("serve"));
        assertThat(missing.code).isEqualTo(1);
        assertThat(missing.err).contains(file + " is missing");
    }

    /** Many tools on Linux cut a command line after 4 KiB, and the user's arguments come last. */
    @Test
    void leavesMostOfTheVisibleCommandLineToTheArguments() throws Exception {
        script(jdk.resolve("bin/java"), "echo \"$*\"");
        assertThat(serve("--port", "1").getFirst()).hasSizeLessThan(2_048).endsWith("--port 1");
    }

    @Test
    void usesAotCacheOnlyIfItMatchesTheJar() throws Exception {
        Path cache = createCache(SHARD);
        // The jar was replaced by a newer version, or by an older one.
        for (int seconds : new int[] {-60, 60}) {
            Files.setLastModifiedTime(
                    cache,
                    FileTime.fromMillis(
                            Files.getLastModifiedTime(jar(SHARD)).toMillis() + 1000L * seconds));
            assertStartsUnprepared(SHARD, "serve");
        }

        Files.setLastModifiedTime(cache, Files.getLastModifiedTime(jar(SHARD)));
        RunResult prepared =
                run(home.resolve("bin/lynse"), Map.of(), List.of("serve", "--port", "1"));
        assertThat(prepared.out)
                .containsSubsequence(
                        "jdk.incubator.vector",
                        "-XX:AOTCache=" + cache,
                        "-jar",
                        cache.resolveSibling("app.jar").toString(),
                        "--port",
                        "1");
        assertThat(prepared.out.getLast())
                .as("the launcher is replaced by the JVM")
                .isEqualTo("pid " + prepared.pid);
    }

    @Test
    void ignoresTheAotCacheOfAnotherJdk() throws Exception {
        createCache(NODE);
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.4\"\n");
        assertStartsUnprepared(NODE, "server");
    }

    @Test
    void omitsTheAotCacheIfTheUsersOptionsConflictWithIt() throws Exception {
        Path cache = createCache(SHARD);
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of("LYNSE_JAVA_OPTS", "-Xshare:off"),
                        List.of("serve"));
        assertThat(result.out)
                .containsSequence("-jar", cache.resolveSibling("app.jar").toString())
                .doesNotContain("-XX:AOTCache=" + cache);
    }

    @Test
    void trainingRunIgnoresTheEnvironment() throws Exception {
        setTrainingRun("");
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of("LYNSE_API_KEY", "secret"),
                        List.of("prepare", COORDINATOR));
        assertThat(result.code).as(result.err).isZero();
        assertThat(Files.readAllLines(startDirectory(SHARD).resolveSibling("start.log")))
                .containsSequence(
                        "io.lynse.aot.TrainingRun",
                        startDirectory(SHARD).toString(),
                        startDirectory(COORDINATOR).toString(),
                        "key none");
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("serve")).out)
                .contains("-XX:AOTCache=" + startDirectory(SHARD).resolve("app.aot"));
        assertStartsUnprepared(NODE, "server");

        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("prepare")).code).isZero();
        for (String module : List.of(SHARD, COORDINATOR, NODE)) {
            assertThat(Files.getLastModifiedTime(startDirectory(module).resolve("app.aot")))
                    .isEqualTo(Files.getLastModifiedTime(jar(module)));
        }
    }

    @Test
    void reportsWhyPrepareFailed() throws Exception {
        RunResult none = run(home.resolve("bin/lynse"), Map.of(), List.of("prepare", SHARD));
        assertThat(none.code).isEqualTo(1);
        assertThat(none.err).contains("left no AOT cache", "start.log");
        assertStartsUnprepared(SHARD, "serve");
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("prepare", "../elsewhere")).err)
                .contains("prepare takes", SHARD, COORDINATOR, "lynse-node");
    }

    @Test
    void prepareKeepsTheFilesOfARunningNode() throws Exception {
        setTrainingRun("");
        Path inUse = createCache(NODE).resolveSibling("app.jar");
        Files.writeString(inUse, "in use");
        script(path.resolve("ps"), "echo 'java -jar " + inUse + " --port 1'");

        assertThat(lynse("prepare", NODE).code).isZero();

        Path second = startDirectory(NODE).resolveSibling("start-2");
        assertThat(inUse).hasContent("in use");
        assertThat(lynse("server").out).contains("-XX:AOTCache=" + second.resolve("app.aot"));

        script(path.resolve("ps"), "exit 1");
        assertThat(lynse("prepare", NODE).code).isZero();
        assertThat(inUse).as("without a process list, nothing is deleted").exists();

        script(path.resolve("ps"), "echo 'java -jar " + second.resolve("app.jar") + "'");
        assertThat(lynse("prepare", NODE).code).isZero();
        assertThat(inUse).doesNotExist();
        assertThat(second.resolve("app.aot")).exists();
        assertThat(second.resolveSibling("start-3")).doesNotExist();
        assertThat(lynse("server").out)
                .contains("-XX:AOTCache=" + startDirectory(NODE).resolve("app.aot"));
    }

    @Test
    void aCacheIsNotUsedIfItsJarWasReplacedDuringTheTraining() throws Exception {
        setTrainingRun("touch -t 200101010000 '" + jar(SHARD) + "'");
        assertThat(lynse("prepare", SHARD).code).isZero();
        setTrainingRun("");
        assertStartsUnprepared(SHARD, "serve");
    }

    @Test
    void onlyAServerWithoutACacheRequestsATrainingRun() throws Exception {
        assertThat(lynse("server").out).containsSubsequence(trainingRequest(), "-jar");
        assertThat(startDirectory(NODE).getParent().toFile().list())
                .as("the launcher writes nothing, because the command can be --help or --check")
                .containsExactly(NODE + "-app.jar");
        assertThat(lynse("serve").out).noneMatch(word -> word.contains("training"));
        assertThat(lynse("backup", "list", "--offline").out).doesNotContain(trainingRequest());

        createCache(NODE);
        assertThat(lynse("server").out).contains("-jar").doesNotContain(trainingRequest());
    }

    @ParameterizedTest
    @CsvSource({
        "LYNSE_AUTO_PREPARE,false",
        "LYNSE_JAVA_OPTS,-XX:AOTMode=off",
        "LYNSE_JAVA_OPTS,-Xshare:off"
    })
    void aVariableTurnsTheTrainingRunOff(String variable, String value) throws Exception {
        assertThat(run(home.resolve("bin/lynse"), Map.of(variable, value), List.of("server")).out)
                .contains("-jar")
                .doesNotContain(trainingRequest());
    }

    @Test
    void aNodeTrainsOnceInAReleaseArchiveUnlessThatIsReadOnly() throws Exception {
        Files.delete(home.resolve("pom.xml"));
        Path lib = Files.createDirectories(home.resolve("lib"));
        for (String module : List.of(CLI, NODE))
            Files.move(jar(module), lib.resolve(module + "-app.jar"));
        Path target = home.resolve("cache/lynse-node/target");
        String request = "-Dlynse.training-directory=" + target;
        setRoomForTraining();
        setTrainingRun("");

        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("r-xr-xr-x"));
        RunResult readOnly = lynse("server");
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(readOnly.err).isEmpty();
        assertThat(readOnly.out).contains("-jar").doesNotContain(request);

        assertThat(lynse("server").out).contains(request);
        assertThat(trainForNode()).isZero();
        assertThat(Files.readAllLines(target.resolve("start.log")))
                .containsSequence("io.lynse.aot.AttachedMain", "io.lynse.aot.TrainingRun");
        assertThat(directory.resolve("none/self/oom_score_adj")).hasContent("1000");
        assertThat(lynse("server").out).contains("-XX:AOTCache=" + target.resolve("start/app.aot"));
        assertThat(trainForNode()).as("a node that started at the same time").isEqualTo(NO_RESULT);
    }

    @ParameterizedTest(name = "{0} = {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    meminfo                 | MemAvailable: 2097152 kB       | true
                    meminfo                 | MemAvailable: 2096128 kB       | false
                    fs/cgroup/a/memory.max  | max                            | true
                    fs/cgroup/a/memory.max  | 2147483648                     | false
                    fs/cgroup/memory.max    | 1073741824                     | false
                    fs/cgroup/a/memory.stat | anon 1073741824~file 3000000000 | true
                    fs/cgroup/a/memory.stat | anon 2147483648~shmem 1048576  | false
                    fs/cgroup/a/memory.stat | anon 4294967296                | false
                    """)
    void aNodeTrainsOnlyIfTheMemoryHoldsTheRunAndItsWholeHeap(
            String file, String lines, boolean trains) throws Exception {
        setRoomForTraining();
        setTrainingRun("");
        systemFile(file, lines.replace('~', '\n'));

        assertThat(trainForNode()).isEqualTo(trains ? 0 : NO_RESULT);
        assertThat(Files.exists(startDirectory(NODE))).isEqualTo(trains);
    }

    @Test
    void aNodeDoesNotTrainOnAnAlmostFullDisk() throws Exception {
        setRoomForTraining();
        script(path.resolve("df"), "echo header; echo disk 9000000 8000000 1000000 89% /");
        assertThat(trainForNode()).isEqualTo(NO_RESULT);
        assertThat(lynse("server").out)
                .as("a skipped run is no failure")
                .contains(trainingRequest());
    }

    @Test
    void aFailedTrainingRunIsRepeatedOnlyForAnotherJarOrJdk() throws Exception {
        setRoomForTraining();
        setTrainingRun("exit 1");
        assertThat(trainForNode()).isEqualTo(1);
        assertStartsUnprepared(NODE, "server");
        assertThat(lynse("server").out).doesNotContain(trainingRequest());
        assertThat(trainForNode()).isEqualTo(NO_RESULT);

        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.4\"\n");
        assertThat(trainForNode()).isEqualTo(1);

        Files.setLastModifiedTime(
                jar(NODE), FileTime.fromMillis(System.currentTimeMillis() + 600_000));
        assertThat(lynse("server").out).contains(trainingRequest());
    }

    /**
     * The cases are the end of the node, Ctrl-C or systemd's signal to all processes, and a power
     * failure.
     */
    @ParameterizedTest
    @ValueSource(strings = {"exit 75", "kill -TERM $PPID; exit 1", "kill -KILL $PPID"})
    void anInterruptedTrainingRunLeavesNoCacheAndIsRepeated(String interruption) throws Exception {
        setRoomForTraining();
        setTrainingRun(interruption);
        assertThat(trainForNode()).isNotZero();
        assertStartsUnprepared(NODE, "server");
        assertThat(lynse("server").out).contains(trainingRequest());

        setTrainingRun("");
        assertThat(trainForNode()).isZero();
    }

    /**
     * Installs a fake JDK whose training run creates the same files as the real one, and then runs
     * a command.
     */
    private void setTrainingRun(String lastCommand) throws IOException {
        script(
                jdk.resolve("bin/java"),
                """
                training=''
                for word in "$@"; do
                  echo "$word"
                  [ -z "$training" ] || echo cache >"$word/app.aot"
                  [ "$word" != io.lynse.aot.TrainingRun ] || training=1
                done
                echo "key ${LYNSE_API_KEY:-none}"
                [ -n "$training" ] || exit 0
                """
                        + lastCommand);
    }

    private void setRoomForTraining() throws IOException {
        systemFile("meminfo", "MemTotal: 16777216 kB\nMemAvailable: 8388608 kB");
        systemFile("self/cgroup", "0::/a");
        systemFile("fs/cgroup/a/memory.max", "4294967296");
        systemFile("fs/cgroup/a/memory.stat", "anon 1073741824");
        script(path.resolve("df"), "echo header; echo disk 9000000 1000000 8000000 11% /");
    }

    /**
     * Runs the launcher as a node does whose heap can grow by 512 MiB, and returns the exit code.
     */
    private int trainForNode() throws IOException, InterruptedException {
        return lynse("prepare", "--for-node", "512").code;
    }

    private String trainingRequest() {
        return "-Dlynse.training-directory=" + startDirectory(NODE).getParent();
    }

    private RunResult lynse(String... arguments) throws IOException, InterruptedException {
        return run(home.resolve("bin/lynse"), Map.of(), List.of(arguments));
    }

    private Path createCache(String module) throws IOException {
        Path cache = Files.createDirectories(startDirectory(module)).resolve("app.aot");
        Files.writeString(cache, "cache");
        Files.setLastModifiedTime(cache, Files.getLastModifiedTime(jar(module)));
        Files.copy(jdk.resolve("release"), cache.resolveSibling("release"));
        return cache;
    }

    private void assertStartsUnprepared(String module, String command) throws Exception {
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of(command)).out)
                .containsSubsequence("jdk.incubator.vector", "-jar", jar(module).toString())
                .noneMatch(word -> word.contains("AOTCache"));
    }

    @Test
    void worksThroughASymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("lynse"), home.resolve("bin/lynse"));
        RunResult result = run(link, Map.of(), List.of("serve"));
        assertThat(result.out).as(result.err).contains(jar(SHARD).toString());

        Path relative = Files.createSymbolicLink(path.resolve("lynse"), Path.of("../lynse"));
        assertThat(run(relative, Map.of(), List.of("serve")).out).contains(jar(SHARD).toString());
    }

    @Test
    void findsTheJdkOnThePathAndInStandardDirectories() throws Exception {
        Path other = directory.resolve("jdk-17");
        script(other.resolve("bin/java"), "echo wrong java");
        Files.writeString(other.resolve("release"), "JAVA_VERSION=\"17.0.15\"\n");
        Files.createSymbolicLink(path.resolve("java"), other.resolve("bin/java"));
        Path usual = Files.createDirectories(directory.resolve("none/lib/jvm"));
        RunResult none =
                run(
                        home.resolve("bin/lynse"),
                        Map.of("JAVA_HOME", other.toString()),
                        List.of("serve"));
        assertThat(none.code).isEqualTo(1);
        assertThat(none.err)
                .contains("no JDK 25 found", "Install one", "temurin-25-jdk", "JAVA_HOME");
        assertThat(none.out).isEmpty();

        Files.createSymbolicLink(usual.resolve("whatever"), jdk);
        assertThat(
                        run(
                                        home.resolve("bin/lynse"),
                                        Map.of("JAVA_HOME", other.toString()),
                                        List.of("serve"))
                                .out)
                .contains("-Xmx512m");

        Files.delete(usual.resolve("whatever"));
        Files.delete(path.resolve("java"));
        Files.createSymbolicLink(path.resolve("java"), jdk.resolve("bin/java"));
        assertThat(run(home.resolve("bin/lynse"), Map.of("JAVA_HOME", ""), List.of("serve")).out)
                .contains("-Xmx512m");
    }

    @Test
    void explainsHowToBuildAMissingJar() throws Exception {
        script(path.resolve("mvn"), "echo a build that leaves no jar");
        Files.delete(jar(SHARD));
        RunResult result = run(home.resolve("bin/lynse"), Map.of(), List.of("serve"));
        assertThat(result.code).isEqualTo(1);
        assertThat(result.err)
                .contains(SHARD + "-app.jar is not built yet", "mvnw -q -DskipTests package");
        assertThat(
                        run(
                                        home.resolve("bin/lynse"),
                                        Map.of(),
                                        List.of("serve", "--role", "coordinator"))
                                .code)
                .isZero();
    }

    @Test
    void demoBuildsOnlyWhatIsMissingOrOlderThanASource() throws Exception {
        script(path.resolve("mvn"), "echo built by $JAVA_HOME; echo jar > '" + jar(SHARD) + "'");
        RunResult fresh = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));
        assertThat(fresh.err).isEmpty();
        assertThat(fresh.out).contains("demo");

        Path source = home.resolve("vectors/engine/src/main/java/B.java");
        Files.createDirectories(source.getParent());
        Files.writeString(source, "class B {}");
        Files.setLastModifiedTime(
                source, FileTime.fromMillis(System.currentTimeMillis() + 120_000));
        RunResult stale = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));
        assertThat(stale.err).isEqualTo("built by " + jdk + "\n");
        assertThat(stale.out)
                .contains("demo")
                .anyMatch(line -> line.startsWith("Building the jars"));
        for (String command : List.of("serve", "status")) {
            assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of(command)).err)
                    .as("%s never rebuilds a jar", command)
                    .isEmpty();
        }
        Files.delete(source);

        Files.delete(jar(SHARD));
        RunResult missing = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));
        assertThat(missing.err).startsWith("built");
        assertThat(missing.out).contains("demo");
    }

    @ParameterizedTest
    @CsvSource({
        "--version,                lynse-cli",
        "query error,              lynse-cli",
        "serve,                    lynse-shard-service",
        "serve --role coordinator, lynse-coordinator-service",
        "server --version,         lynse-node",
        "backup check-store,       lynse-node",
        "backup list --offline,    lynse-node"
    })
    void everyCommandBuildsItsMissingJarAndKeepsStandardOutputClean(String command, String module)
            throws Exception {
        script(
                path.resolve("mvn"),
                "echo '[INFO] Building a 1 [1/2]'; echo \"$*\"; echo jar > '" + jar(module) + "'");
        Files.delete(jar(module));

        RunResult result = run(home.resolve("bin/lynse"), Map.of(), List.of(command.split(" ")));

        assertThat(result.code).as(result.err).isZero();
        assertThat(result.err)
                .contains(
                        "Building the jars",
                        "[1/2] a",
                        "-pl " + home.relativize(folder(module)) + " ");
        assertThat(result.out.getFirst()).isEqualTo("--enable-native-access=ALL-UNNAMED");
        assertThat(result.out).contains(jar(module).toString());
    }

    @Test
    void aBuildLeavesStandardInputToTheCommand() throws Exception {
        script(path.resolve("mvn"), "cat >/dev/null; echo jar > '" + jar(CLI) + "'");
        script(jdk.resolve("bin/java"), "cat");
        script(path.resolve("pipeline"), "echo event | '" + home.resolve("bin/lynse") + "' ingest");
        Files.delete(jar(CLI));
        assertThat(run(path.resolve("pipeline"), Map.of(), List.of()).out).containsExactly("event");
    }

    @Test
    void onlyBenchBuildsAMissingBenchmarkJar() throws Exception {
        script(path.resolve("mvn"), "echo \"$*\"; echo jar > '" + jar(BENCH) + "'");
        Files.delete(jar(BENCH));
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("demo")).err).isEmpty();

        RunResult bench = run(home.resolve("bin/lynse"), Map.of(), List.of("bench", "engine"));
        assertThat(bench.err)
                .contains("Building the jars", " -Pquick ", ",tools/bench -am package");
        assertThat(bench.out)
                .contains(jar(BENCH).toString(), "jdk.incubator.vector")
                .noneMatch(line -> line.startsWith("Building"));
    }

    @Test
    void aBenchmarkClientUsesC2OnlyForTls() throws Exception {
        Path launcher = home.resolve("bin/lynse");
        for (String workload : List.of("vectors", "collections", "month")) {
            assertThat(run(launcher, Map.of(), List.of("bench", workload)).out)
                    .contains("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        }
        assertThat(
                        run(
                                        launcher,
                                        Map.of(),
                                        List.of("bench", "agents", "--url=https://127.0.0.1"))
                                .out)
                .contains("-XX:+UseSerialGC")
                .doesNotContain("-XX:TieredStopAtLevel=1");
    }

    @Test
    void buildShowsEachModuleAndCreatesNoAotCache() throws Exception {
        script(
                path.resolve("mvn"),
                """
                echo 'WARNING: A restricted method in java.lang.System has been called'
                echo '[INFO] Building lynse-engine 0.2.0                  [6/17]'
                echo '[INFO] Building jar: /a/lynse-engine-0.2.0.jar'
                echo jar > '%s'
                """
                        .formatted(jar(SHARD)));
        Files.delete(jar(SHARD));

        RunResult result = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));

        assertThat(result.err).isEmpty();
        assertThat(result.out)
                .filteredOn(line -> line.contains("lynse-engine"))
                .containsExactly("  [6/17] lynse-engine");
        assertThat(startDirectory(SHARD)).doesNotExist();
    }

    @Test
    void demoReportsMissingMavenAndBuildFailures() throws Exception {
        Files.delete(jar(SHARD));
        RunResult without = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));
        assertThat(without.code).isEqualTo(1);
        assertThat(without.err).contains("install Maven 3.10 or newer");
        script(path.resolve("mvn"), "echo compile error >&2; exit 1");
        RunResult failed = run(home.resolve("bin/lynse"), Map.of(), List.of("demo"));
        assertThat(failed.code).isEqualTo(1);
        assertThat(failed.err).contains("compile error", "the build failed");
    }

    @Test
    void releaseArchiveStartsTheJarsInLib() throws Exception {
        Files.delete(home.resolve("pom.xml"));
        Path lib = Files.createDirectories(home.resolve("lib"));
        for (String module : List.of(CLI, NODE)) {
            Files.move(jar(module), lib.resolve(module + "-app.jar"));
        }
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("server")).out)
                .containsSequence("-jar", lib.resolve(NODE + "-app.jar").toString());
        assertThat(run(home.resolve("bin/lynse"), Map.of(), List.of("serve")).err)
                .contains(SHARD + "-app.jar is missing");

        Files.writeString(home.resolve("cache"), "a file prevents even root from writing here");
        RunResult prepare = run(home.resolve("bin/lynse"), Map.of(), List.of("prepare"));
        assertThat(prepare.code).isEqualTo(1);
        assertThat(prepare.err).contains("cannot write the AOT caches", home + "/cache");
    }

    @Test
    void serverStartsTheNodeJarWithTheVectorModule() throws Exception {
        RunResult result =
                run(home.resolve("bin/lynse"), Map.of(), List.of("server", "--config", "a.yaml"));
        assertThat(result.out)
                .contains("jdk.incubator.vector")
                .containsSequence("-jar", jar(NODE).toString(), "--config", "a.yaml");
    }

    @Test
    void lynxdbSetsTheDefaultPortWhenCalledThroughALink() throws Exception {
        script(home.resolve("bin/lynxdb"), Files.readString(Path.of("../../bin/lynxdb")));
        script(jdk.resolve("bin/java"), "echo \"$LYNSE_DEFAULT_PORT\"");
        Path link = Files.createSymbolicLink(path.resolve("lynxdb"), home.resolve("bin/lynxdb"));
        assertThat(run(link, Map.of(), List.of("status")).out).containsExactly("3100");
    }

    /** Returns the JVM's arguments. */
    private List<String> serve(String... flags) throws IOException, InterruptedException {
        RunResult result =
                run(
                        home.resolve("bin/lynse"),
                        Map.of(),
                        Stream.concat(Stream.of("serve"), Stream.of(flags)).toList());
        assertThat(result.err).isEmpty();
        return result.out;
    }

    private void setMachineMemory(long memoryMb) throws IOException {
        systemFile("meminfo", "MemTotal:       " + memoryMb * 1024 + " kB\nMemFree:        1 kB");
    }

    /** Writes a file that the launcher under test reads in place of one in /proc or /sys. */
    private void systemFile(String name, String text) throws IOException {
        Path file = directory.resolve("none").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }

    record RunResult(int code, long pid, List<String> out, String err) {}

    private RunResult run(Path launcher, Map<String, String> environment, List<String> arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(launcher.toString());
        command.addAll(arguments);
        Path out = directory.resolve("out.txt");
        Path err = directory.resolve("err.txt");
        var builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(
                        Map.of(
                                "PATH",
                                path.toString(),
                                "HOME",
                                directory.resolve("none").toString(),
                                "JAVA_HOME",
                                jdk.toString()));
        builder.environment().putAll(environment);
        Process process = builder.start();
        int code = process.waitFor();
        return new RunResult(
                code,
                process.pid(),
                Files.readAllLines(out, StandardCharsets.UTF_8),
                Files.readString(err));
    }

    private Path folder(String module) {
        return home.resolve(
                switch (module) {
                    case CLI -> "tools/cli";
                    case BENCH -> "tools/bench";
                    default -> module;
                });
    }

    private Path jar(String module) {
        return folder(module).resolve("target/" + module + "-app.jar");
    }

    private Path startDirectory(String module) {
        return home.resolve(module + "/target/start");
    }

    static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    static Path which(String tool) {
        return Stream.of("/usr/bin", "/bin")
                .map(directory -> Path.of(directory, tool))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(tool + " is not installed"));
    }
}
