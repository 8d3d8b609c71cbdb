<configuration>
  <!-- Messages quote what users wrote: each stays on its line, and can't steer the terminal that shows it. -->
  <conversionRule conversionWord="text" class="org.uitto.tools.terminal.LogMessage"/>
  <conversionRule conversionWord="failure" class="org.uitto.tools.terminal.LogFailure"/>

  <!-- Standard output is for what the commands say; the log goes to standard error. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %text%n%failure{short}</pattern>
    </encoder>
  </appender>

  <appender name="IF_ASKED_FOR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${UITTO_LOG_LEVEL:-ERROR}</level>
    </filter>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %text%n%failure{short}</pattern>
    </encoder>
  </appender>

  <!-- Whoever calls a node by a wrong name is told the right one: for that Pekko's warning must be let through, though not be shown. -->
  <logger name="org.apache.pekko.remote.artery.InboundHandshake" level="WARN" additivity="false">
    <appender-ref ref="IF_ASKED_FOR"/>
  </logger>

  <!-- What the commands say in words of their own. UITTO_LOG_LEVEL=INFO in the environment shows it all. -->
  <logger name="org.apache.pekko.remote" level="${UITTO_LOG_LEVEL:-ERROR}"/>
  <logger name="org.apache.pekko.stream" level="${UITTO_LOG_LEVEL:-ERROR}"/>
  <logger name="org.apache.pekko.actor.CoordinatedShutdown" level="${UITTO_LOG_LEVEL:-ERROR}"/>
  <logger name="org.apache.pekko.io.TcpListener" level="${UITTO_LOG_LEVEL:-OFF}"/>
  <logger name="org.uitto.journal.SegmentJournal" level="${UITTO_LOG_LEVEL:-WARN}"/>
  <!-- Who leads, and whom a leader misses: as config/uitto.service has it. -->
  <logger name="org.uitto.Raft" level="${UITTO_RAFT_LOG_LEVEL:-${UITTO_LOG_LEVEL:-WARN}}"/>
  <!-- Automatic moves, and the deletion of a former member's data. -->
  <logger name="org.uitto.Placement" level="INFO"/>
  <logger name="org.uitto.role.internal.Recovering" level="${UITTO_LOG_LEVEL:-OFF}"/>
  <!-- At DEBUG, the AWS SDK and its HTTP client log the headers of a request, with the session token. -->
  <logger name="software.amazon.awssdk" level="WARN"/>
  <logger name="org.apache.http" level="WARN"/>

  <root level="${UITTO_LOG_LEVEL:-WARN}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
