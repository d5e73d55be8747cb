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

  <artifactId>lynse-vector-snapshots</artifactId>
  <description>Snapshots, exports and imports of collections</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-backend</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
