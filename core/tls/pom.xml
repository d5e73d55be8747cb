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
  <artifactId>lynse-tls</artifactId>
  <description>TLS and mutual TLS for the HTTP and gRPC ports, with certificate reloading</description>
  <properties>
    <!-- By default, a key store hashes its password 10,000 times for each access to a key, which is slow without C2. -->
    <lynse.test.jvm>${lynse.jvm} -Dkeystore.pkcs12.keyPbeIterationCount=1</lynse.test.jvm>
  </properties>

  <dependencies>
    <dependency><groupId>io.lynse</groupId><artifactId>lynse-config</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId></dependency>
    <dependency>
      <groupId>org.apache.tomcat.embed</groupId><artifactId>tomcat-embed-core</artifactId>
      <exclusions><exclusion><groupId>org.apache.tomcat</groupId><artifactId>tomcat-annotations-api</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
