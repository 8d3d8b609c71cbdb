<configuration>
  <include resource="cli-logback.xml"/>
</configuration>
