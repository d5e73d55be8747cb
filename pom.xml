<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>io.lynse</groupId>
  <artifactId>lynse</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>Lynse</name>
  <description>A replicated database for vectors and logs</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>lynse-proto</module>
    <module>lynse-shard-service</module>
    <module>lynse-coordinator-service</module>
    <module>lynse-node</module>
    <module>core/model</module>
    <module>core/runtime</module>
    <module>core/config</module>
    <module>core/tls</module>
    <module>core/storage</module>
    <module>core/object-store</module>
    <module>core/metadata</module>
    <module>vectors/analysis</module>
    <module>vectors/engine</module>
    <module>logs/events</module>
    <module>logs/query</module>
    <module>logs/streams</module>
    <module>application/backend</module>
    <module>application/maintenance</module>
    <module>application/snapshots</module>
    <module>application/embeddings</module>
    <module>application/ingest</module>
    <module>application/alerts</module>
    <module>api/http</module>
    <module>api/qdrant</module>
    <module>api/loki</module>
    <module>api/shippers</module>
    <module>tools/cli</module>
    <module>tools/bench</module>
    <module>tools/aot</module>
    <module>tools/release</module>
    <module>tests/testkit</module>
    <module>tests/oracle</module>
    <module>tests/simulation</module>
    <module>tests/cluster</module>
    <module>tests/repository</module>
  </modules>

  <properties>
    <!--
      Overrides Spring Boot's version. Before 1.85, a channel could buffer all calls indefinitely after a temporary DNS
      failure (grpc-java issue 12958). A node's network outage causes such a failure on its peers.
    -->
    <grpc-java.version>1.86.0</grpc-java.version>
    <java.version>25</java.version>
    <!--
      One character turns off Maven's fixed date. bin/lynse compares a jar's modification time with those of the sources
      and of its AOT cache, so a jar of 1980 would always be rebuilt, and an old cache would appear current.
    -->
    <project.build.outputTimestamp>-</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>

    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <qdrant-client.version>1.20.0</qdrant-client.version>
    <archunit.version>1.5.1</archunit.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <errorprone.version>2.54.0</errorprone.version>
    <exec-plugin.version>3.8.1</exec-plugin.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <aircompressor.version>3.18</aircompressor.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <s3proxy.version>4.4.0</s3proxy.version>
    <hash4j.version>0.32.0</hash4j.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <antlr.version>4.13.2</antlr.version>
    <re2j.version>1.9</re2j.version>
    <pcollections.version>5.0.0</pcollections.version>
    <lit-html.version>3.3.2</lit-html.version>
    <uplot.version>1.6.30</uplot.version>
    <codemirror__autocomplete.version>6.20.3</codemirror__autocomplete.version>
    <codemirror__commands.version>6.10.4</codemirror__commands.version>
    <codemirror__language.version>6.12.4</codemirror__language.version>
    <codemirror__state.version>6.7.1</codemirror__state.version>
    <codemirror__view.version>6.43.7</codemirror__view.version>
    <crelt.version>1.0.7</crelt.version>
    <lezer__common.version>1.5.2</lezer__common.version>
    <lezer__highlight.version>1.2.3</lezer__highlight.version>
    <marijn__find-cluster-break.version>1.0.3</marijn__find-cluster-break.version>
    <style-mod.version>4.1.3</style-mod.version>
    <w3c-keyname.version>2.2.8</w3c-keyname.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <lucene.version>10.6.0</lucene.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <nullaway.version>0.14.4</nullaway.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>
    <ratis.version>3.3.0</ratis.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <toolchains-plugin.version>3.3.0</toolchains-plugin.version>

    <!-- Netty and protobuf use Unsafe. Modules that run vector kernels also add the vector module. -->
    <lynse.jvm>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</lynse.jvm>
    <lynse.test.jvm>${lynse.jvm}</lynse.test.jvm>
    <!--
      Test JVMs are short-lived, so using only the C1 compiler halves their CPU time. Modules that test vector kernels or
      benchmarks need C2 and override this, as do the long simulations.
    -->
    <lynse.test.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m -XX:+UseSerialGC</lynse.test.jit>
    <lynse.test.agent/> <!-- ".ci/full coverage" adds JaCoCo. -->
    <!-- Turkish has a decimal comma and a dotless i, so tests reveal code that depends on the default locale. -->
    <lynse.test.locale>-Duser.language=tr -Duser.country=TR</lynse.test.locale>

    <!-- Error Prone's warnings fail no build, but cost 40% of the compiler's time. The profile "warnings" adds them. -->
    <lynse.errorprone.warnings>-XepDisableAllWarnings</lynse.errorprone.warnings>

    <lynse.java>${java.home}/bin/java</lynse.java> <!-- The java on the PATH can be older. -->
    <lynse.format.mode>--dry-run --set-exit-if-changed</lynse.format.mode>
    <lynse.format.skip>true</lynse.format.skip> <!-- See the profiles "format" and "check-format". -->

    <!-- These defaults select the first test tier. The profiles below select the others: see CONTRIBUTING.md. -->
    <lynse.test.excluded>long</lynse.test.excluded> <!-- Tags to skip, or "none". -->
    <lynse.test.classes>**/*Test.java</lynse.test.classes>
    <!-- Each smoke IT is named, because every module with a matching class starts a JVM to read its tags. -->
    <lynse.it.classes>**/TaskGroupIT.java, **/*E2E.java</lynse.it.classes>
    <lynse.it.tags>smoke</lynse.it.tags> <!-- A JUnit tag expression. -->
    <!-- These classes run in the second tier, although their names select another one. -->
    <lynse.second-tier.classes>**/PlantedBugsTest.java, **/EachLayoutE2E.java, **/EngineModelPropertyTest.java, **/ReplicatedLogPropertyTest.java, **/LiveCopyPropertyTest.java, **/OldViewsPropertyTest.java, **/ArchitectureTest.java</lynse.second-tier.classes>
    <!-- Test JVMs per module. More than 1 requires that Maven runs on JDK 25, as it then loads the test classes. -->
    <lynse.test.forks>1</lynse.test.forks>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-events</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-ingest</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-alerts</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-snapshots</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-analysis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-embeddings</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-object-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-query</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-maintenance</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-qdrant</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-loki</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-shippers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-aot</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-shard-service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-coordinator-service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-restore-oracle</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lynse</groupId><artifactId>lynse-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-icu</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-backward-codecs</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId><version>${antlr.version}</version></dependency>
      <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId><version>${aircompressor.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>${opentelemetry-proto.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-circuitbreaker</artifactId><version>${resilience4j.version}</version></dependency>
      <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-micrometer</artifactId><version>${resilience4j.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><version>${kubernetes-model.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <configuration>
            <finalName>${project.artifactId}</finalName>
            <classifier>app</classifier>
            <attach>false</attach>
            <outputDirectory>${project.basedir}/target</outputDirectory> <!-- Also in the profile "quick". -->
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Lynse needs Maven 3.10 or newer. Run ./mvnw, which downloads it.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Maven itself may run on JDK 17. Compilation and tests use the JDK 25 that this plugin selects. -->
      <!--
        This plugin is not marked as thread-safe, and .mvn/jvm.config silences Maven's warning about that.
        The parent module discovers the JDKs before any other module starts.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>${toolchains-plugin.version}</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,26)</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-incubating</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <!--
        The formatter runs once, in this parent module, on the sources of all modules. It must run on JDK 25 to parse them,
        and formatter plugins use Maven's own JVM. So Ant lists the files, and the exec plugin starts the toolchain's JVM.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>list-sources</id>
            <inherited>false</inherited>
            <phase>verify</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <pathconvert property="sources" pathsep="${line.separator}">
                  <fileset dir="${basedir}" includes="*/src/*/java/**/*.java,*/*/src/*/java/**/*.java,tests/cluster/*/*.java,.mvn/*.java"/>
                  <map from="${basedir}${file.separator}" to=""/>
                </pathconvert>
                <echo file="${project.build.directory}/sources.txt" message="${sources}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-plugin.version}</version>
        <inherited>false</inherited>
        <dependencies>
          <dependency>
            <groupId>com.google.googlejavaformat</groupId>
            <artifactId>google-java-format</artifactId>
            <version>${google-java-format.version}</version>
            <classifier>all-deps</classifier>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>google-java-format</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${lynse.format.skip}</skip>
              <executable>${lynse.java}</executable>
              <commandlineArgs>
                -XX:+UseParallelGC -jar "${settings.localRepository}/com/google/googlejavaformat/google-java-format/${google-java-format.version}/google-java-format-${google-java-format.version}-all-deps.jar"
                --aosp ${lynse.format.mode} @target/sources.txt
              </commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${lynse.test.jvm} ${lynse.test.jit} ${lynse.test.locale} ${lynse.test.agent}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <includes>
            <include>${lynse.test.classes}</include>
          </includes>
          <excludes>
            <exclude>**/*$*</exclude>
            <exclude>${lynse.second-tier.classes}</exclude>
          </excludes>
          <excludedGroups>${lynse.test.excluded}</excludedGroups>
        </configuration>
      </plugin>
      <!-- Otherwise a failure of an earlier run, in any tier, fails a later run that selects no test of that module. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>delete-failsafe-summary</id>
            <phase>pre-integration-test</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/failsafe-reports</directory>
                  <includes><include>failsafe-summary.xml</include></includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${lynse.test.jvm} ${lynse.test.jit} ${lynse.test.locale} ${lynse.test.agent}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <!-- The runnable jar has a classifier, so that tests can depend on the plain classes. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <includes>
            <include>${lynse.it.classes}</include>
          </includes>
          <groups>${lynse.it.tags}</groups>
          <excludedGroups>${lynse.test.excluded}</excludedGroups>
          <forkCount>${lynse.test.forks}</forkCount>
          <systemPropertyVariables>
            <!--
              Without the prefix, Maven would resolve the fork number as one of its own properties, which is empty.
            -->
            <lynse.test.jvm.name>jvm-${surefire.forkNumber}</lynse.test.jvm.name>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!--
      On JDK 25, the compiler runs inside Maven, with the options of .mvn/jvm.config. On another JDK, each compilation
      needs a JVM of its own, which is slower.
    -->
    <profile>
      <id>forked-compiler</id>
      <activation><jdk>!25</jdk></activation>
      <properties>
        <lynse.java>java</lynse.java> <!-- The exec plugin finds it in the toolchain. -->
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <fork>true</fork>
              <compilerArgs combine.children="append">
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                <!-- The compiler JVMs run for only about 30 s, so these options save 40% of CPU time at the same speed. -->
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <arg>-J-XX:ReservedCodeCacheSize=240m</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-J-Xms768m</arg> <!-- The javac launcher would start with 8 MB. -->
                <arg>-J-Xmn384m</arg>
                <arg>-J-XX:MetaspaceSize=256m</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- "mvn -N -Pformat verify" formats all Java sources. -->
    <profile>
      <id>format</id>
      <properties>
        <lynse.format.skip>false</lynse.format.skip>
        <lynse.format.mode>--replace</lynse.format.mode>
      </properties>
    </profile>
    <!-- "mvn -N -Pcheck-format verify" lists the sources that are not formatted. .ci/run calls it with the other linters. -->
    <profile>
      <id>check-format</id>
      <properties>
        <lynse.format.skip>false</lynse.format.skip>
      </properties>
    </profile>
    <!-- Adds Error Prone and NullAway here, and the archive and the AOT caches in tools/release. -->
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne ${lynse.errorprone.warnings} -XepExcludedPaths:.*/target/generated-.* -Xep:RemoveUnusedImports:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <!-- The compiler would skip classes that a build without this profile has compiled, and leave them unchecked. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>delete-unchecked-classes</id>
                <phase>initialize</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <delete>
                      <fileset dir="${project.build.directory}" includes="classes/**/*.class,test-classes/**/*.class">
                        <depend targetdir="${project.build.directory}"><mergemapper to="checked"/></depend>
                      </fileset>
                    </delete>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>mark-classes-checked</id>
                <phase>process-test-classes</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target><touch file="${project.build.directory}/checked" verbose="false"/></target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- With the profile "full", also reports Error Prone's warnings. .ci/full builds with it. -->
    <profile>
      <id>warnings</id>
      <properties>
        <lynse.errorprone.warnings>-XepDisableWarningsInGeneratedCode</lynse.errorprone.warnings>
      </properties>
    </profile>
    <!--
      "mvn -Pquick package" builds only the runnable jars. The classes go to target/quick, so that the other builds keep
      theirs. The test goals are unbound, because even a skipped goal downloads the test libraries.
    -->
    <profile>
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <directory>${project.basedir}/target/quick</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <fork>false</fork> <!-- Maven still forks if it runs on another JDK than 25. -->
              <proc>none</proc>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override"/>
            </configuration>
            <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Second tier: the integration tests that the first tier does not run, and the classes that are listed above. -->
    <profile>
      <id>integration</id>
      <properties>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <lynse.it.classes>**/*IT.java, ${lynse.second-tier.classes}</lynse.it.classes>
        <lynse.it.tags>!smoke</lynse.it.tags>
      </properties>
    </profile>
    <!-- Third tier: the end-to-end tests that the first tier does not run. -->
    <profile>
      <id>e2e</id>
      <properties>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <!-- LargeBodiesE2E saturates the machine, so .ci/full runs it alone. -->
        <lynse.it.classes>**/*E2E.java, !**/LargeBodiesE2E.java, !**/EachLayoutE2E.java</lynse.it.classes>
        <lynse.it.tags>!smoke | long</lynse.it.tags>
        <lynse.test.excluded>none</lynse.test.excluded>
      </properties>
    </profile>
    <!-- Third tier: unit and integration tests tagged "long". -->
    <profile>
      <id>long</id>
      <properties>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <lynse.it.classes>**/*Test.java, **/*IT.java</lynse.it.classes>
        <lynse.it.tags>long</lynse.it.tags>
        <lynse.test.excluded>none</lynse.test.excluded>
      </properties>
    </profile>
    <!-- -Dtest=NAME runs only the named tests, whatever their tier. -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <it.test>none</it.test>
        <lynse.test.excluded>none</lynse.test.excluded>
        <lynse.it.tags>any() | none()</lynse.it.tags>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- -Dit.test=NAME does the same after the jars are packaged. -->
    <profile>
      <id>named-it</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <test>none</test>
        <lynse.test.excluded>none</lynse.test.excluded>
        <lynse.it.tags>any() | none()</lynse.it.tags>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Tests the output of an earlier "mvn package" without linting, compiling or packaging it again. -->
    <profile>
      <id>prebuilt</id>
      <properties>
        <protobuf.skip>true</protobuf.skip>
        <maven.main.skip>true</maven.main.skip>
        <spring-boot.repackage.skip>true</spring-boot.repackage.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><skip>true</skip></configuration> <!-- Test sources. -->
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs only the simulations of replication and placement. See tests/simulation. -->
    <profile>
      <id>simulation</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the linearizability tests of the metadata owners. See tests/cluster. -->
    <profile>
      <id>linearizability</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the fault-injection tests with real processes. See tests/cluster. -->
    <profile>
      <id>faults</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Measures only how long clients wait when a node fails. See tests/cluster. -->
    <profile>
      <id>kills</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the soak test. See tests/cluster. -->
    <profile>
      <id>soak</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the test of expensive requests. See tests/cluster. -->
    <profile>
      <id>overload</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the restore oracle. See tests/cluster. -->
    <profile>
      <id>restores</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the tests that alerts fire and resolve. See tests/cluster. -->
    <profile>
      <id>alerts</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the container image tests. See tests/cluster. -->
    <profile>
      <id>containers</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Runs only the upgrade tests. See tests/cluster. -->
    <profile>
      <id>upgrade</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Measures only the cost of replication. See tests/cluster. -->
    <profile>
      <id>costs</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <profile>
      <id>planted-bugs</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
  </profiles>
</project>
