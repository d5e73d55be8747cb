<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="error" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level %msg %kvp%n%ex</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="error"/></root>
</configuration>
