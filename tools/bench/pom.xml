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
  <artifactId>lynse-bench</artifactId>
  <description>The benchmarks of the command lynse bench</description>
  <properties>
    <lynse.test.jvm>${lynse.jvm} --add-modules jdk.incubator.vector</lynse.test.jvm>
    <lynse.test.jit>-XX:MetaspaceSize=96m -XX:+UseSerialGC</lynse.test.jit>
  </properties>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-shard-service</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The Docker image copies the plain jar, so its name has no version. -->
    <finalName>${project.artifactId}</finalName>
    <plugins>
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
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration><mainClass>io.lynse.bench.BenchMain</mainClass></configuration>
        <executions><execution><id>repackage</id><goals><goal>repackage</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
