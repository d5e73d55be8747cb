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
  <artifactId>lynse-release</artifactId>
  <packaging>pom</packaging>
  <description>The release archive of Lynse, a replicated database for vectors and logs</description>

  <!-- These dependencies order the build and define the contents of the SBOM. -->
  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-node</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-cli</artifactId></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-bench</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <!-- Spring Boot's parent defines this execution, which would also list the test modules. -->
              <execution><id>default</id><phase>none</phase></execution>
              <execution>
                <id>sbom</id>
                <phase>prepare-package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <outputFormat>json</outputFormat>
                  <outputName>sbom.cdx</outputName>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>archive</id>
                <phase>package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <ant dir="${project.basedir}" antfile="archive.xml" inheritAll="false">
                      <property name="project.version" value="${project.version}"/>
                      <property name="project.build.directory" value="${project.build.directory}"/>
                    </ant>
                  </target>
                </configuration>
              </execution>
              <!--
                Creates the AOT caches of all three services, whose training needs each other's jars. No test waits for this
                module. A service also runs without its cache, so a failure does not stop the build.
              -->
              <execution>
                <id>prepare-start</id>
                <phase>package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <exec executable="${maven.multiModuleProjectDirectory}/bin/lynse" osfamily="unix" failonerror="false">
                      <arg value="prepare"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
