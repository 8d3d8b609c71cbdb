# In this directory, after the jar is built:
#   docker build -t tickets .
#   docker run --name a --network tickets -v tickets-a:/data -p 8081:8081 \
#     -e UITTO_NODE=a -e UITTO_MEMBERS=a=a:7351,b=b:7351,c=c:7351 -e UITTO_REMOTING_TRUSTED_NETWORK=on tickets
#   docker exec a java -jar /opt/tickets.jar uitto status
# That declares the Docker network trusted, because remoting is unauthenticated. On any other, enable TLS as in docs/operate/security.md.
FROM docker.io/library/eclipse-temurin:25-jre

RUN useradd --system tickets && install -d -o tickets /data
COPY target/tickets.jar /opt/tickets.jar

USER tickets
VOLUME /data
ENV UITTO_DATA_DIRECTORY=/data SERVER_ADDRESS=0.0.0.0
EXPOSE 7351 8081

# These shorten the warm-up on up to four cores. Uitto's config/small-machine.options explains them.
ENV JDK_JAVA_OPTIONS="-XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:FreqInlineSize=80 -XX:CompileThresholdScaling=0.15 \
    -XX:MaxGCPauseMillis=40 -XX:+UseTransparentHugePages"
# Compact headers save about 9 % of the heap. Pekko and Kryo use sun.misc.Unsafe, and the disk store loads a native library.
ENV JDK_JAVA_OPTIONS="$JDK_JAVA_OPTIONS -XX:+UseCompactObjectHeaders --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"

# Java receives SIGTERM itself, and transfers leadership before it exits. A restarted container may have a new address.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-Dsun.net.inetaddr.ttl=5", "-jar", "/opt/tickets.jar"]
