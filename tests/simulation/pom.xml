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
  <artifactId>lynse-simulation-tests</artifactId>
  <description>Deterministic simulations of a cluster</description>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-shard-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-coordinator-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-restore-oracle</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Lets the profiles below run two classes at a time. -->
          <forkCount>${lynse.test.forks}</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- mvn -Psimulation -Dlynse.seeds=10000 -Dlynse.seed=1 verify -->
    <profile>
      <id>simulation</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <lynse.test.jit/>
        <test>SimulationPropertyTest,HostSimulationPropertyTest,BucketSimulationPropertyTest,MembershipSimulationPropertyTest,RetentionSimulationPropertyTest,ReshardSimulationPropertyTest</test>
      </properties>
    </profile>
    <!-- mvn -Pplanted-bugs verify: reports the first seed that detects each planted bug -->
    <profile>
      <id>planted-bugs</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <lynse.test.jit/>
        <test>PlantedBugsSearch</test>
      </properties>
    </profile>
  </profiles>
</project>
