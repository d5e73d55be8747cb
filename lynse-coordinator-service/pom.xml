<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lynse</groupId>
    <artifactId>lynse</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>lynse-coordinator-service</artifactId>
  <description>The coordinator: routes requests, merges search results and runs failover</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-http</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-qdrant</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-loki</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-shippers</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-metadata</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-aot</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-circuitbreaker</artifactId></dependency>
    <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-micrometer</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration><mainClass>io.lynse.coordinator.app.CoordinatorMain</mainClass></configuration>
        <executions><execution><id>repackage</id><goals><goal>repackage</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
