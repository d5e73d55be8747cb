<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <include resource="org/springframework/boot/logging/logback/defaults.xml"/>
  <include resource="org/springframework/boot/logging/logback/console-appender.xml"/>

  <springProperty name="application" source="spring.application.name"/>
  <springProperty name="url" source="lynse.url"/>
  <springProperty name="apiKey" source="lynse.api-key"/>

  <!-- By default, Loki4j sends the level, the logger, the thread, the MDC and key-value pairs as structured metadata. -->
  <appender name="LYNSE" class="com.github.loki4j.logback.Loki4jAppender">
    <http>
      <url>${url}/loki/api/v1/push</url>
      <auth>
        <username>ignored</username>
        <password>${apiKey}</password>
      </auth>
    </http>
    <labels>
      app = ${application}
      host = ${HOSTNAME}
    </labels>
    <message>
      <pattern>%message%n%exception</pattern>
    </message>
    <batch>
      <timeoutMs>1000</timeoutMs> <!-- The default is one minute. -->
    </batch>
  </appender>

  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
    <appender-ref ref="LYNSE"/>
  </root>
</configuration>
