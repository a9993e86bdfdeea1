<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %level %thread %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <logger name="io.quorate" level="${quorate.log:-WARN}"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
