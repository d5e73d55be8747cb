<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lynse</groupId>
    <artifactId>lynse</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lynse-http</artifactId>
  <description>The native HTTP API and the web console, shared by the shard node and the coordinator</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-config</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-tls</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-maintenance</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-snapshots</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-embeddings</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-alerts</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-ingest</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose-jwt.version}</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- The console's libraries. .ci/lint-js checks the console against the types of the same versions. -->
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>${lit-html.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- CodeMirror and the modules that it imports. Each is pinned, because a WebJar declares version ranges. -->
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>codemirror__autocomplete</artifactId><version>${codemirror__autocomplete.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>codemirror__commands</artifactId><version>${codemirror__commands.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>codemirror__language</artifactId><version>${codemirror__language.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>codemirror__state</artifactId><version>${codemirror__state.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>codemirror__view</artifactId><version>${codemirror__view.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>crelt</artifactId><version>${crelt.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>lezer__common</artifactId><version>${lezer__common.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>lezer__highlight</artifactId><version>${lezer__highlight.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>marijn__find-cluster-break</artifactId><version>${marijn__find-cluster-break.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>style-mod</artifactId><version>${style-mod.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>w3c-keyname</artifactId><version>${w3c-keyname.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests of api/shippers use the test server and its fakes. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <!-- With -Dmaven.test.skip, Maven still resolves test dependencies, so an empty jar must exist. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The goal test-jar would download the test libraries. See the same profile in the parent. -->
    <profile>
      <id>quick</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions><execution><id>test-fixtures</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
