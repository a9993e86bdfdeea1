<!-- Servers log to their standard output, which `up` and service managers keep. Commands log
     nothing but warnings, and to standard error: the launcher sets both properties. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="printable" class="io.quorate.node.config.LogText"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>${quorate.log.target:-System.out}</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %printable%n</pattern>
    </encoder>
  </appender>
  <logger name="io.netty" level="WARN"/>
  <!-- It warns on machines whose network has no hardware address, where Netty takes random bytes. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- At DEBUG it would log the credentials and the bytes of each request to S3. -->
  <logger name="org.apache.hc" level="WARN"/>
  <root level="${quorate.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
