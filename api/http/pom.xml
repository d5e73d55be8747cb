<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lynse</groupId>
    <artifactId>lynse</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lynse-http</artifactId>
  <description>The public HTTP API, shared by the shard node and the coordinator</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-config</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-tls</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-maintenance</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-snapshots</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-embeddings</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-alerts</artifactId></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId></dependency>
    <!-- Snappy, for the push API of Loki. -->
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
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
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><scope>test</scope></dependency>
  </dependencies>

</project>
