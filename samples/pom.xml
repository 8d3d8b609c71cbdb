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

  <artifactId>uitto-samples</artifactId>
  <name>Uitto samples</name>
  <description>All servers, commands, examples and benchmarks, also as one runnable jar.</description>

  <properties>
    <module.name>org.uitto.samples</module.name>
    <tests.at-once>2</tests.at-once>
    <main.class>org.uitto.samples.Main</main.class>
    <!-- The profiles thorough and long start hundreds of nodes, and so first create a class data archive for them. -->
    <nodes.archive-phase>none</nodes.archive-phase>
    <nodes.archive-options/>
    <nodes.class-path/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-runtime</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-server</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-redis</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-etcd</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-examples</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-lab</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>compile</scope>
    </dependency>

    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-s3</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>

    <!-- The journals of config/journal-*.conf: no code names them, so the jar alone needs them, when it runs. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary}</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>

    <!-- For the console's SQL page. The runnable jar does not include it. -->
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-sql</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The browser tests drive Debian's Chromium. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>

    <!-- What entities are measured beside. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>

    <!-- Its health checks are told of Uitto's. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-management_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>

    <!-- Data-flow analysis for CommonPoolArchitectureTest. -->
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-analysis</artifactId>
      <version>9.11.1</version>
      <scope>test</scope>
    </dependency>


    <!-- Reads the manifest for Kubernetes. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
      <scope>test</scope>
    </dependency>

    <!-- Compares the API with that of the releases. -->
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- Its version would replace that of the servers in the runnable jar. -->
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>jaxb-runtime</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- Clients of Redis. -->
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>${jedis.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <version>${redisson.version}</version>
      <scope>test</scope>
    </dependency>

    <!-- A client of etcd. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>${jetcd.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-testkit_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary}</artifactId>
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
    <!-- To run the examples of the last release. -->
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-csv</artifactId>
      <version>${commons-csv.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.uitto</groupId>
      <artifactId>uitto-test-support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The nodes that tests start live for seconds: the optimizing compiler would only take the processor from them,
                 and to verify the same classes at each start an eighth of it. -->
            <uitto-nodes.java-options>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:ActiveProcessorCount=${tests.processors} ${nodes.archive-options}</uitto-nodes.java-options>
            <uitto-nodes.class-path>${nodes.class-path}</uitto-nodes.class-path>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>runnable-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <finalName>uitto-samples</finalName>
              <shadedArtifactAttached>false</shadedArtifactAttached>
              <artifactSet>
                <!-- The transport of the jetcd client, which comes with jetcd-grpc. The servers do not use it. -->
                <excludes>
                  <exclude>io.vertx:*</exclude>
                  <exclude>io.grpc:grpc-netty</exclude>
                  <exclude>io.netty:netty-codec-http*</exclude>
                  <exclude>io.netty:netty-*-dns</exclude>
                  <exclude>io.netty:netty-*-quic</exclude>
                </excludes>
              </artifactSet>
              <filters combine.children="append">
                <filter>
                  <!-- Three of the 15 native libraries, which have about 6 MB each. -->
                  <artifact>org.rocksdb:rocksdbjni</artifact>
                  <includes>
                    <include>org/**</include>
                    <include>librocksdbjni-linux64.so</include>
                    <include>librocksdbjni-linux-aarch64.so</include>
                    <include>librocksdbjni-osx-arm64.jnilib</include>
                  </includes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- For config/node-a.conf and the like: a node does not create a relative data directory. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>api-sources</id>
            <phase>none</phase> <!-- The samples have no API. -->
          </execution>
          <execution>
            <id>data-directories</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="../data/a"/>
                <mkdir dir="../data/b"/>
                <mkdir dir="../data/c"/>
                <mkdir dir="../data/d"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Must follow the shade plugin: the profile demo runs its jar in the same phase. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>node-archive</id>
            <phase>${nodes.archive-phase}</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <classpathScope>test</classpathScope>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>-XX:TieredStopAtLevel=1 -cp %classpath org.uitto.samples.docs.NodeArchive</commandlineArgs>
              <timeout>600000</timeout>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <legacyMode>true</legacyMode> <!-- LuaJ's jar cannot be on the module path. -->
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>thorough</id>
      <properties>
        <nodes.archive-phase>process-test-classes</nodes.archive-phase>
        <nodes.archive-options>-XX:SharedArchiveFile=target/nodes/node.jsa -Xlog:cds*=off</nodes.archive-options>
        <nodes.class-path>${project.build.directory}/nodes/samples/target/uitto-samples.jar</nodes.class-path>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <nodes.archive-phase>process-test-classes</nodes.archive-phase>
        <nodes.archive-options>-XX:SharedArchiveFile=target/nodes/node.jsa -Xlog:cds*=off</nodes.archive-options>
        <nodes.class-path>${project.build.directory}/nodes/samples/target/uitto-samples.jar</nodes.class-path>
      </properties>
    </profile>
    <profile>
      <!-- mvn -pl samples -am -Pversus verify -DskipTests: this module's etcd beside Debian's. See samples/lab/benchmarks.md. -->
      <id>versus</id>
      <properties>
        <!-- Or BesideRedis, Performance, BesideRelease, with their packages: each says what its arguments are. -->
        <versus.program>org.uitto.samples.etcd.BesideEtcd</versus.program>
        <!-- Seconds of warm-up, windows of each, their seconds, puts in flight, killed leaders. -->
        <versus.args>105 7 3 256 2</versus.args>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>versus</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <classpathScope>test</classpathScope>
                  <inheritIo>true</inheritIo>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>-cp %classpath ${versus.program} ${versus.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -Pdemo: runs the jar once it is packaged; see the parent. -->
      <id>demo</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>demo</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>-jar "${project.build.directory}/uitto-samples.jar" demo ${demo.args}</commandlineArgs>
                  <inheritIo>true</inheritIo>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
