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
  <artifactId>lynse-log-streams</artifactId>
  <description>Log streams as a dataset: columnar segments, blocks, retention</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-runtime</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-storage</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-query</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-object-store</artifactId></dependency>
    <!-- LZ4 and Zstandard. -->
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId></dependency>
    <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
