<?xml version="1.0" encoding="UTF-8"?>
<!-- Pins the Java clients. This project is outside the reactor, so that Lynse's dependency versions do not apply to it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.lynse</groupId>
  <artifactId>qdrant-clients</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <!-- Includes Qdrant's Java client, in the version that Spring AI selects. -->
    <dependency>
      <groupId>org.springframework.ai</groupId>
      <artifactId>spring-ai-qdrant-store</artifactId>
      <version>2.1.0</version>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
