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
  <artifactId>lynse-cluster-tests</artifactId>
  <description>Whole-cluster tests</description>
  <properties>
    <lynse.test.jvm>${lynse.jvm} --add-modules jdk.incubator.vector</lynse.test.jvm>
  </properties>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-shard-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-coordinator-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-restore-oracle</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <!-- Starts the images the way an application's tests would. -->
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    <!-- Drives the console. The tests start the installed chromedriver, so Selenium Manager is not needed. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-remote-driver</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-manager</artifactId></exclusion>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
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
      <!-- A node starts faster from an unpacked jar. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unpack-services</id>
            <phase>pre-integration-test</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="${maven.multiModuleProjectDirectory}/bin/lynse" osfamily="unix" failonerror="true">
                  <arg value="--unpack"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- In tier 2, this module has a Maven process of its own, which runs with -DskipITs. See .ci/common.sh. -->
    <profile>
      <id>integration</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration><skipITs>false</skipITs></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- mvn -Plinearizability -Dlynse.seeds=10 -Dlynse.seed=1 verify -->
    <profile>
      <id>linearizability</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>LinearizabilityRun</test>
      </properties>
    </profile>
    <!-- mvn -Pfaults -Dlynse.runs=30 -Dlynse.seed=1 verify -->
    <profile>
      <id>faults</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>FaultsRun</test>
      </properties>
    </profile>
    <!-- mvn -Pkills -Dlynse.kills=20 verify -->
    <profile>
      <id>kills</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <lynse.test.jit/>
        <test>KillsRun</test>
      </properties>
    </profile>
    <!-- mvn -Psoak -Dlynse.minutes=60 verify -->
    <profile>
      <id>soak</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>SoakRun</test>
      </properties>
    </profile>
    <!-- mvn -Poverload -Dlynse.minutes=20 verify -->
    <profile>
      <id>overload</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>OverloadRun</test>
      </properties>
    </profile>
    <!-- mvn -Prestores -Dlynse.seeds=20 -Dlynse.seed=1 verify -->
    <profile>
      <id>restores</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>RestoreOracleRun</test>
      </properties>
    </profile>
    <!-- mvn -Palerts verify -->
    <profile>
      <id>alerts</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>AlertsRun</test>
      </properties>
    </profile>
    <!-- mvn -Pcontainers verify: requires a Docker daemon and the images that docker/check.sh builds -->
    <profile>
      <id>containers</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>ContainersRun</test>
      </properties>
    </profile>
    <!-- .ci/full upgrade, which passes the directories of the previous releases -->
    <profile>
      <id>upgrade</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <test>UpgradeRun,EqualNodeUpgradeRun,RetentionUpgradeRun,GrowthUpgradeRun,AllFeaturesUpgradeRun,RollbackUpgradeRun</test>
      </properties>
    </profile>
    <!-- mvn -Pcosts verify -->
    <profile>
      <id>costs</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>true</skipITs>
        <lynse.test.jit/>
        <test>CostsRun</test>
      </properties>
    </profile>
  </profiles>
</project>
