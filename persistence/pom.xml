<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.uitto</groupId>
    <artifactId>uitto</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>uitto-persistence</artifactId>
  <name>Uitto persistence</name>
  <description>A durable Pekko Persistence journal in local files, and Raft's log on any Pekko journal.</description>

  <properties>
    <module.name>org.uitto.persistence</module.name>
    <tests.at-once>2</tests.at-once>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <groupId>com.esotericsoftware</groupId>
      <artifactId>kryo</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-remote_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For org.uitto.journal.query only. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-test-support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Collections that states may hold without Uitto depending on them. -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
      <version>${guava.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vavr</groupId>
      <artifactId>vavr</artifactId>
      <version>${vavr.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <legacyMode>true</legacyMode>
          <!-- The public API; PublicApiRules in the runtime module checks this list. -->
          <sourceFileIncludes>
            <include>org/uitto/damage/DamagedEvents.java</include>
            <include>org/uitto/damage/package-info.java</include>
            <include>org/uitto/embedded/*.java</include>
            <include>org/uitto/journal/query/javadsl/*.java</include>
            <include>org/uitto/journal/query/scaladsl/*.java</include>
            <include>org/uitto/journal/segment/*Exception.java</include>
            <include>org/uitto/journal/segment/DataFile.java</include>
            <include>org/uitto/journal/segment/Directory.java</include>
            <include>org/uitto/journal/segment/Journal*.java</include>
            <include>org/uitto/journal/segment/RecordType.java</include>
            <include>org/uitto/journal/segment/package-info.java</include>
            <include>org/uitto/kryo/*Exception.java</include>
            <include>org/uitto/kryo/ActorRefSerializer.java</include>
            <include>org/uitto/kryo/Formerly.java</include>
            <include>org/uitto/kryo/KryoLimits.java</include>
            <include>org/uitto/kryo/KryoRegistrar.java</include>
            <include>org/uitto/kryo/KryoRegistrations.java</include>
            <include>org/uitto/kryo/KryoSerializable.java</include>
            <include>org/uitto/kryo/Omission.java</include>
            <include>org/uitto/kryo/NotMigrated.java</include>
            <include>org/uitto/kryo/Removed.java</include>
            <include>org/uitto/kryo/SchemaVersion.java</include>
            <include>org/uitto/kryo/package-info.java</include>
            <include>org/uitto/log/Configuration.java</include>
            <include>org/uitto/log/GroupId.java</include>
            <include>org/uitto/log/Lineage.java</include>
            <include>org/uitto/log/LogPosition.java</include>
            <include>org/uitto/log/Member.java</include>
            <include>org/uitto/log/MembershipChange.java</include>
            <include>org/uitto/log/NodeId.java</include>
            <include>org/uitto/log/StorageId.java</include>
            <include>org/uitto/log/package-info.java</include>
          </sourceFileIncludes>
          <additionalDependencies>
            <!-- The classes that the shown ones name and that are not shown themselves. -->
            <additionalDependency>
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
            </additionalDependency>
          </additionalDependencies>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
