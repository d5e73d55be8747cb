<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg %kvp%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="STDOUT"/></root>
  <!-- The tests simulate thousands of power failures, and check the errors that callers receive, not the log. -->
  <logger name="io.lynse.storage.log.LogThread" level="OFF"/>
</configuration>
