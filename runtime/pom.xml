<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.uitto</groupId>
    <artifactId>uitto</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>uitto-runtime</artifactId>
  <name>Uitto runtime</name>
  <description>Replicated actors on Apache Pekko: Raft, its roles as actor behaviors, and the API around them.</description>

  <properties>
    <module.name>org.uitto.runtime</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-persistence</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-remote_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <!-- For leases only. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-coordination_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For org.uitto.projection only. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-core_${scala.binary}</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <!-- PersistenceId, the adapters and the signals of event-sourced behaviors. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <!-- For org.uitto.metrics only. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For org.uitto.tracing only. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Runs tests against mutants. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Benchmarks of single parts; see docs/reference/performance.md. -->
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-eventsourced_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <legacyMode>true</legacyMode> <!-- Single files can be left out, and packages be grouped, only so. -->
          <!-- The public API, without engine types; PublicApiTest checks this list. -->
          <sourceFileIncludes>
            <include>org/uitto/*.java</include>
            <include>org/uitto/access/Connections.java</include>
            <include>org/uitto/access/package-info.java</include>
            <include>org/uitto/backup/*Backup*.java</include>
            <include>org/uitto/backup/Restor*.java</include>
            <include>org/uitto/backup/package-info.java</include>
            <include>org/uitto/balance/*.java</include>
            <include>org/uitto/daemon/*.java</include>
            <include>org/uitto/entity/*.java</include>
            <include>org/uitto/entity/importing/*.java</include>
            <include>org/uitto/events/*.java</include>
            <include>org/uitto/health/*.java</include>
            <include>org/uitto/lease/*Lease.java</include>
            <include>org/uitto/lease/FencingToken.java</include>
            <include>org/uitto/lease/Leases.java</include>
            <include>org/uitto/lease/package-info.java</include>
            <include>org/uitto/loop/EventLoopExecutor.java</include>
            <include>org/uitto/loop/package-info.java</include>
            <include>org/uitto/metrics/*.java</include>
            <include>org/uitto/projection/*.java</include>
            <include>org/uitto/query/ReplicatedOffset.java</include>
            <include>org/uitto/query/*dsl/*.java</include>
            <include>org/uitto/query/package-info.java</include>
            <include>org/uitto/recovery/Recovery.java</include>
            <include>org/uitto/recovery/RecoveryOutcome.java</include>
            <include>org/uitto/recovery/RecoveryPlan.java</include>
            <include>org/uitto/recovery/package-info.java</include>
            <include>org/uitto/replicated/*.java</include>
            <include>org/uitto/replicated/state/*.java</include>
            <include>org/uitto/role/*Status.java</include>
            <include>org/uitto/role/package-info.java</include>
            <include>org/uitto/scaladsl/*.java</include>
            <include>org/uitto/testkit/*TestKit*.java</include>
            <include>org/uitto/testkit/CommandGenerator.java</include>
            <include>org/uitto/testkit/Faults.java</include>
            <include>org/uitto/testkit/Models.java</include>
            <include>org/uitto/testkit/ReleasedValues.java</include>
            <include>org/uitto/testkit/ScriptedRun.java</include>
            <include>org/uitto/testkit/SeededRandom.java</include>
            <include>org/uitto/testkit/Sequential*.java</include>
            <include>org/uitto/testkit/Story.java</include>
            <include>org/uitto/testkit/package-info.java</include>
            <include>org/uitto/testkit/persistence/*.java</include>
            <include>org/uitto/tls/Certificates.java</include>
            <include>org/uitto/tls/NodeKeys.java</include>
            <include>org/uitto/tls/package-info.java</include>
            <include>org/uitto/tracing/*.java</include>
          </sourceFileIncludes>
          <sourceFileExcludes>
            <exclude>org/uitto/backup/BackupCluster.java</exclude>
            <exclude>org/uitto/replicated/ImplementationLoader.java</exclude>
            <exclude>org/uitto/replicated/Inside.java</exclude>
            <exclude>org/uitto/replicated/NumberedEvent.java</exclude>
            <exclude>org/uitto/replicated/Proxy*.java</exclude>
            <exclude>org/uitto/replicated/ReplicaInput.java</exclude>
            <exclude>org/uitto/replicated/ReplicatedRegistrar.java</exclude>
          </sourceFileExcludes>
          <additionalDependencies>
            <!-- The classes that the shown ones name and that are not shown themselves. -->
            <additionalDependency>
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
            </additionalDependency>
          </additionalDependencies>
          <groups>
            <group>
              <title>For applications</title>
              <packages>org.uitto:org.uitto.daemon:org.uitto.entity:org.uitto.entity.importing:org.uitto.events:org.uitto.lease:org.uitto.projection:org.uitto.query*:org.uitto.replicated*:org.uitto.scaladsl:org.uitto.testkit*</packages>
            </group>
            <group>
              <title>To run them</title>
              <packages>org.uitto.*</packages>
            </group>
          </groups>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mvn -pl runtime -am -Pjmh verify -DskipTests -Djmh.args="CommandPath -prof gc": benchmarks of single parts. -->
      <id>jmh</id>
      <properties>
        <jmh.args/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>-cp %classpath org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -pl runtime -am -Ppit test-compile pitest:mutationCoverage: mutants of the rules, against the tests of the rules alone.
           See docs/internals/mutations.md. -->
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.25.9</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <configuration>
              <targetClasses>
                <param>org.uitto.core.*</param>
              </targetClasses>
              <targetTests>
                <param>org.uitto.core.*</param>
              </targetTests>
              <outputFormats>
                <param>HTML</param>
                <param>CSV</param>
              </outputFormats>
              <timestampedReports>false</timestampedReports>
              <threads>2</threads>
              <failWhenNoMutations>false</failWhenNoMutations>
              <skipTests>false</skipTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
