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

  <artifactId>lynse-shippers</artifactId>
  <description>The protocols of log shippers: Elasticsearch, Splunk HEC, OTLP, Loki push and syslog</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-ingest</artifactId></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId></dependency>
    <!-- Snappy, for the push API of Loki. -->
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Some tests cover the routes of all protocols on the HTTP port. -->
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-loki</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
