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
  <artifactId>lynse-repository-tests</artifactId>
  <description>Checks of the documents, deployment files, workflows and architecture</description>
  <properties>
    <lynse.test.jvm>${lynse.jvm} --add-modules jdk.incubator.vector</lynse.test.jvm>
  </properties>

  <dependencies>
    <!-- The architecture rules and the checks of documented commands read the classes of all programs. -->
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    <!-- The chart tests parse the rendered manifests into Kubernetes model types. -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
