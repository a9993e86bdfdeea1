<configuration>
  <!-- Nodes log each malformed input. -->
  <root level="OFF"/>
</configuration>
