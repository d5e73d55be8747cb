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
  <artifactId>lynse-backend</artifactId>
  <description>The interfaces between the APIs and the services that implement them</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-log-query</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-object-store</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests of other modules use InMemoryDatabases. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <!-- With -Dmaven.test.skip, Maven still resolves test dependencies, so an empty jar must exist. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The goal test-jar would download the test libraries. See the same profile in the parent. -->
    <profile>
      <id>quick</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions><execution><id>test-fixtures</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
