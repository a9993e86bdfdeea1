<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A leaderless, tunable-consistency store beside a Raft metadata ring</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>

  <modules>
    <module>environment</module>
    <module>protocol</module>
    <module>sstable</module>
    <module>gossip</module>
    <module>raft</module>
    <module>hinted-handoff</module>
    <module>metadata</module>
    <module>coordinator</module>
    <module>cql</module>
    <module>client</module>
    <module>integrations/migrate</module>
    <module>integrations/migrate/cassandra-reader</module>
    <module>integrations/kafka-connector</module>
    <module>node</module>
    <module>features/admin</module>
    <module>features/paxos</module>
    <module>features/feed</module>
    <module>features/backup</module>
    <module>features/all</module>
    <module>lab/simulation</module>
    <module>integrations/testing</module>
    <module>integrations/example</module>
    <module>tools</module>
    <module>lab/commands</module>
    <module>tests/system</module>
    <module>tests/fuzz</module>
    <module>tests/report</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-20T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <oldest.jdk>25</oldest.jdk>
    <javadoc.fonts>--no-fonts</javadoc.fonts>
    <!-- Without "path": a module that has only tests has no target/classes. -->
    <compiler.lint>-Xlint:all,-path,-processing,-serial,-options,-classfile,-requires-automatic,-exports,-this-escape</compiler.lint>
    <compiler.warnings>-Werror</compiler.warnings>

    <netty.version>4.2.22.Final</netty.version>
    <!-- The version in Spring Boot 3.0.0. The driver must work with it. -->
    <older-netty.version>4.1.85.Final</older-netty.version>
    <tcnative.version>2.0.86.Final</tcnative.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <httpclient.version>5.7</httpclient.version>
    <httpcore.version>5.5.1</httpcore.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <caffeine.version>3.3.1</caffeine.version>
    <big-math.version>2.3.2</big-math.version>
    <pcollections.version>5.0.0</pcollections.version>
    <!-- Lucene 10 stems some words differently from Cassandra, and from the indexes on disk. -->
    <lucene.version>9.12.3</lucene.version>
    <re2j.version>1.9</re2j.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <lz4.version>1.17.1</lz4.version>
    <zstd.version>1.6.0-3</zstd.version>
    <jctools.version>4.0.7</jctools.version>
    <micrometer.version>1.18.1</micrometer.version>
    <prometheus.version>1.10.0</prometheus.version>
    <fastexcel.version>0.20.2</fastexcel.version>
    <picocli.version>4.7.7</picocli.version>
    <reactive-streams.version>1.0.4</reactive-streams.version>
    <jline.version>4.7.1</jline.version>
    <antlr.version>4.13.2</antlr.version>
    <native-protocol.version>1.5.3</native-protocol.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <roaringbitmap.version>1.6.29</roaringbitmap.version>
    <jackson-jr.version>2.23.1</jackson-jr.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <codemirror.version>5.65.21</codemirror.version>
    <uplot.version>1.6.30</uplot.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <lincheck.version>3.7</lincheck.version>
    <jazzer.version>0.30.0</jazzer.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <java-driver.version>4.19.3</java-driver.version>
    <spring-data-cassandra.version>5.2.1</spring-data-cassandra.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>

    <jacoco.version>0.8.16</jacoco.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <!-- False in the modules that applications use. Only these are published. -->
    <module.internal>true</module.internal>

    <skipTests>false</skipTests>
    <!-- The group of tests that runs, and the JUnit tags that it leaves out. See CONTRIBUTING.md. -->
    <test.group>basic</test.group>
    <test.excluded>ci,soak,mistakes,docker,manual</test.excluded>
    <!-- True prints a line for each test class. ./test reads these lines. -->
    <test.progress>false</test.progress>
    <!-- Tests provoke errors, so their logs go to target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- The JVM option for the coverage agent. The profile "coverage" sets it. -->
    <test.coverage/>
    <!-- The JVM option for the directory of temporary files. ".ci/in-memory" sets it. -->
    <test.files/>
    <!-- The JVM option for huge pages. "./test" sets it where the kernel offers them. -->
    <test.pages/>
    <!-- The number of JVMs that run test classes side by side. Each one costs seconds of CPU to
         start. So a module has one if its tests are few, or run beside those of a longer module. -->
    <test.jvms>2</test.jvms>
    <!-- In this order most of the long test classes come first. So no JVM runs one alone at the end. -->
    <test.order>reversealphabetical</test.order>
    <!-- Maven and ./test run the methods of a class in one order, so that ./test repeats a failure. -->
    <test.junit>junit.jupiter.testmethod.order.default=org.junit.jupiter.api.MethodOrderer$MethodName</test.junit>
    <!-- Most tests are short, so compiling them with C2 costs more than it gives. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- Each growth of a small metaspace costs a full collection. -->
    <!-- The export lets the simulator pause a task in the middle: see Coroutine. -->
    <test.jvm.arguments>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=256m -ea --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-exports=java.base/jdk.internal.vm=ALL-UNNAMED</test.jvm.arguments>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-environment</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sstable</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-hinted-handoff</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-coordinator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-driver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-migrate</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-paxos</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-feed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-all</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tools</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>ch.obermuhlner</groupId><artifactId>big-math</artifactId><version>${big-math.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version>
      </dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>at.favre.lib</groupId><artifactId>bcrypt</artifactId><version>${bcrypt.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <!-- For the AWS SDK. Otherwise it or a library of the tests would choose older versions. -->
      <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>${httpclient.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><version>${httpcore.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5-h2</artifactId><version>${httpcore.version}</version></dependency>
      <dependency><groupId>org.reactivestreams</groupId><artifactId>reactive-streams</artifactId><version>${reactive-streams.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror</artifactId><version>${codemirror.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel</artifactId><version>${fastexcel.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId><version>${antlr.version}</version></dependency>
      <dependency><groupId>com.datastax.oss</groupId><artifactId>native-protocol</artifactId><version>${native-protocol.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson-jr.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.jr</groupId><artifactId>jackson-jr-objects</artifactId><version>${jackson-jr.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-core</artifactId><version>${java-driver.version}</version></dependency>
      <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-query-builder</artifactId><version>${java-driver.version}</version></dependency>
      <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-mapper-runtime</artifactId><version>${java-driver.version}</version></dependency>
      <dependency><groupId>org.apache.cassandra</groupId><artifactId>java-driver-mapper-processor</artifactId><version>${java-driver.version}</version></dependency>
      <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-cassandra</artifactId><version>${spring-data-cassandra.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-cassandra</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin><groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><version>${jacoco.version}</version></plugin>
        <plugin><groupId>org.antlr</groupId><artifactId>antlr4-maven-plugin</artifactId><version>${antlr.version}</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.arguments} ${test.jit} ${test.pages} ${test.files} @{test.coverage}</argLine>
            <excludedGroups>${test.excluded}</excludedGroups>
            <forkCount>${test.jvms}</forkCount>
            <runOrder>${test.order}</runOrder>
            <properties><configurationParameters>${test.junit}</configurationParameters></properties>
            <printSummary>${test.progress}</printSummary>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.arguments} ${test.jit} ${test.files}</argLine>
            <skipITs>${skipTests}</skipITs>
            <excludedGroups>${test.excluded}</excludedGroups>
            <printSummary>${test.progress}</printSummary>
          </configuration>
        </plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <!-- This version still runs on Maven 3.8, so it can tell those users what to do. -->
        <version>3.6.3</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
          </execution>
        </executions>
        <configuration>
          <rules>
            <requireMavenVersion>
              <version>3.10</version>
              <message>Quorate needs Maven 3.10 or later. Run ./mvnw, which downloads it.</message>
            </requireMavenVersion>
            <requireJavaVersion>
              <version>${oldest.jdk}</version>
              <message>This build needs JDK ${oldest.jdk} or later. Run: export JAVA_HOME=$(./quorate --java-home)</message>
            </requireJavaVersion>
          </rules>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>${compiler.lint}</arg>
            <arg>${compiler.warnings}</arg>
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds only the jars, and compiles no tests. The launcher uses it. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <skipTests>true</skipTests>
      </properties>
    </profile>

    <profile>
      <!-- Builds the driver with any JDK from 17 on: ./mvnw -Ddriver -pl client -am install -->
      <id>driver</id>
      <activation><property><name>driver</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <oldest.jdk>17</oldest.jdk>
        <!-- The tools of JDK 17 refuse the usual values of these two. -->
        <compiler.lint>-Xlint:none</compiler.lint>
        <javadoc.fonts>-quiet</javadoc.fonts>
      </properties>
    </profile>

    <profile>
      <!-- A later JDK may have new warnings, which must not stop a user's first start. -->
      <id>later-jdk</id>
      <activation><jdk>[26,)</jdk></activation>
      <properties><compiler.warnings>-nowarn</compiler.warnings></properties>
    </profile>

    <profile>
      <!-- Writes the class path of each module for ./test, and compiles nothing. -->
      <id>class-paths</id>
      <modules><module>tests/runner</module></modules>
      <properties>
        <maven.main.skip>true</maven.main.skip>
        <maven.test.skip>true</maven.test.skip>
        <maven.resources.skip>true</maven.resources.skip>
      </properties>
      <dependencies>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>class-path</id>
                <goals><goal>build-classpath</goal></goals>
                <configuration><outputFile>${project.build.directory}/class-path.txt</outputFile></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <!-- A test that is named with -Dtest runs whatever its tag is, and shows its output. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <test.excluded/>
        <test.progress>true</test.progress>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>

    <profile>
      <!-- Sources and Javadoc of the published modules. release/build and the guide use it. -->
      <id>release</id>
      <activation><property><name>driver</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <goals><goal>jar-no-fork</goal></goals>
                <configuration><skipSource>${module.internal}</skipSource></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>published</id>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <skip>${module.internal}</skip>
                  <doclint>all,-missing</doclint>
                  <quiet>true</quiet>
                  <notimestamp>true</notimestamp>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <bottom>Apache License 2.0</bottom>
                  <additionalOptions><option>${javadoc.fonts}</option></additionalOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <!-- The tests that .ci/run adds to the basic ones. -->
      <id>ci</id>
      <properties>
        <test.group>ci</test.group>
        <groups>ci</groups>
        <test.excluded>soak,docker,manual</test.excluded>
      </properties>
    </profile>

    <profile>
      <!-- The tests that .ci/soak adds. The planted mistakes are a part of their own there. -->
      <id>soak</id>
      <properties>
        <test.group>soak</test.group>
        <groups>soak</groups>
        <test.excluded>mistakes,docker,manual</test.excluded>
      </properties>
    </profile>

    <profile>
      <!-- Fails at a broken link in a comment. .ci/soak uses it. -->
      <id>javadoc</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <phase>process-classes</phase>
                <goals><goal>javadoc-no-fork</goal></goals>
              </execution>
            </executions>
            <configuration>
              <!-- Most classes are not public, and their links must work too. -->
              <show>private</show>
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <quiet>true</quiet>
              <use>false</use>
              <noindex>true</noindex>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOptions>
                <option>-J-XX:TieredStopAtLevel=1</option>
                <option>-J-XX:+UseSerialGC</option>
              </additionalJOptions>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <!-- Writes tests/report/target/coverage. .ci/soak uses it. -->
      <id>coverage</id>
      <properties>
        <test.group>coverage</test.group>
        <test.excluded>mistakes,docker,manual</test.excluded>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals><goal>prepare-agent</goal></goals>
                <configuration>
                  <propertyName>test.coverage</propertyName>
                  <includes><include>io.quorate.*</include></includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
