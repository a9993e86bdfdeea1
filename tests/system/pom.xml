<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-system-tests</artifactId>
  <name>Quorate :: system tests</name>
  <description>The tests with real nodes</description>

  <properties>
    <!-- One cluster at a time: its nodes have time limits. -->
    <test.jvms>1</test.jvms>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A short soak runs its tests beside other work, which would make real nodes time out. -->
      <id>no-clusters</id>
      <activation><property><name>skipClusters</name></property></activation>
      <properties><skipTests>true</skipTests></properties>
    </profile>
    <profile>
      <!-- A quick build compiles no tests, so it needs none of these. -->
      <id>test-helpers</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-commands</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-environment</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-node</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-admin</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.quorate</groupId><artifactId>quorate-simulation</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <!-- MigrateFilesTest starts the reader. Its libraries stay out of this class path. -->
        <dependency>
          <groupId>io.quorate</groupId><artifactId>quorate-cassandra-reader</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- KafkaRig makes a plugin of the connector. Kafka's jars stay out of this class path. -->
        <dependency>
          <groupId>io.quorate</groupId><artifactId>quorate-kafka-connector</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-mapper-runtime</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-mapper-processor</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-cassandra</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>

</project>
