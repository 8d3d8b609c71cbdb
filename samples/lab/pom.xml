<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.uitto</groupId>
    <artifactId>uitto</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>uitto-lab</artifactId>
  <name>Uitto laboratory</name>
  <description>Benchmarks, chaos runs, simulation runs, soak runs and the demo.</description>

  <properties>
    <module.name>org.uitto.lab</module.name>
    <!-- A simulation uses one thread, and no other module is left to build beside this one. -->
    <tests.at-once>2</tests.at-once>
    <tests.logging>-Dlogback.configurationFile=../../runtime/src/test/resources/logback-test.xml</tests.logging>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-etcd</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-testkit</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-examples</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-rocksdb</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- Not in uitto-samples.jar, because every actor system would create its serializers at startup. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-test-support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <!-- Benchmarks start their nodes with the same JVM options that users get. -->
        <directory>../../config</directory>
        <targetPath>config</targetPath>
        <includes>
          <include>small-machine.options</include>
        </includes>
      </resource>
    </resources>
  </build>

  <profiles>
    <profile>
      <!-- These seed searches run for minutes, which is long enough for the optimizing compiler. -->
      <id>long</id>
      <properties>
        <tests.jit-level>4</tests.jit-level>
        <!-- A search has a fixed number of seeds, which take 20 minutes or more on a slow or busy machine. -->
        <tests.patience>60m</tests.patience>
      </properties>
    </profile>
  </profiles>
</project>
