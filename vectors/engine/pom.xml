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
  <artifactId>lynse-vector-engine</artifactId>
  <description>Vector collections as a dataset: memtable, indexes, filters, search</description>
  <properties>
    <!--
      Disables two Lucene assertions that tests violate on purpose. Production nodes run without assertions. One asserts
      that the fsync of a directory never fails, but tests simulate a power failure there. The other asserts that cosine
      similarity never receives a zero vector, but Lynse treats a zero vector as unrelated to all vectors.
    -->
    <lynse.test.jvm>${lynse.jvm} --add-modules jdk.incubator.vector -da:org.apache.lucene.util.IOUtils -da:org.apache.lucene.util.VectorUtil</lynse.test.jvm>
    <lynse.test.jit>-XX:MetaspaceSize=96m -XX:+UseSerialGC</lynse.test.jit>
  </properties>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-runtime</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-storage</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-analysis</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-icu</artifactId></dependency>
    <!-- Reads segments written by earlier releases after Lucene changes its default codec. -->
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-backward-codecs</artifactId><scope>runtime</scope></dependency>
    <!-- For filters: ANTLR generates the parser, and RE2/J matches client-supplied patterns in linear time. -->
    <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.antlr</groupId>
        <artifactId>antlr4-maven-plugin</artifactId>
        <version>${antlr.version}</version>
        <configuration>
          <listener>false</listener>
          <visitor>true</visitor>
        </configuration>
        <executions>
          <execution>
            <goals><goal>antlr4</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>--add-modules=jdk.incubator.vector</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>${lynse.test.forks}</forkCount> <!-- Other modules wait for this module, and its unit tests take minutes. -->
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- In tier 2, this module has a Maven process of its own. See .ci/common.sh. -->
    <profile>
      <id>separate-engine-tests</id>
      <activation>
        <property><name>lynse.engine.skipITs</name></property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration><skipITs>${lynse.engine.skipITs}</skipITs></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
