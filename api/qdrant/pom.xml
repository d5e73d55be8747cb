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
  <artifactId>lynse-qdrant</artifactId>
  <description>The Qdrant-compatible REST and gRPC API</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-vector-analysis</artifactId></dependency>
    <!-- Only its protobuf messages are used. They represent the requests and responses of both protocols. -->
    <dependency>
      <groupId>io.qdrant</groupId><artifactId>client</artifactId><version>${qdrant-client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
