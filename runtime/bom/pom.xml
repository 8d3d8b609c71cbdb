<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- It has no parent, whose versions of JUnit, Jackson and other libraries would reach the application. BomTest checks the list. -->
  <groupId>org.uitto</groupId>
  <artifactId>uitto-bom</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>

  <name>Uitto BOM</name>
  <description>The versions of Uitto's modules, and of the Pekko modules and the Micrometer that match them.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-persistence</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-entities</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-sql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-scala_2.13</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-redis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-examples</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-lab</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.uitto</groupId><artifactId>uitto-samples</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_2.13</artifactId><version>1.7.0</version></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-serialization-jackson_2.13</artifactId><version>1.7.0</version></dependency>
      <!-- All of Micrometer, because its modules must have one version. -->
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>1.18.1</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <!-- Maven resolves the prefix of "mvn spotless:apply" in the first module of the build, which is this one. -->
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
