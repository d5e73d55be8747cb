<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lynse</groupId>
    <artifactId>lynse</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>lynse-node</artifactId>
  <description>The equal node: hosts replicas and runs a coordinator in one process</description>
  <properties>
    <lynse.test.jvm>${lynse.jvm} --add-modules jdk.incubator.vector</lynse.test.jvm>
  </properties>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-shard-service</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-coordinator-service</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration><mainClass>io.lynse.node.app.ServerMain</mainClass></configuration>
        <executions><execution><id>repackage</id><goals><goal>repackage</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
