# A small image: the server, its tools, and a part of the JDK.
# BASE is any image with glibc, bash and setpriv. BUILDER is any image with Maven and JDK 25 in JAVA_HOME.
# Dependabot proposes newer ones in images.Dockerfile.
ARG BASE=debian:13-slim
ARG BUILDER=maven:3-eclipse-temurin-25

# Compiles the sources. docker/build.sh has compiled them already, and sets IS_BUILT.
FROM ${BUILDER} AS build
ARG IS_BUILT
WORKDIR /source
COPY . .
RUN [ -n "$IS_BUILT" ] || { rm -rf lab/commands/target docker/target \
    && .mvn/maven -B -ntp -Dquick -pl lab/commands -am package && release/runtime docker/target/jre; }
RUN mkdir -p docker/target/doc && cp LICENSE docker/target/doc

FROM ${BASE}
COPY --from=build /source/docker/target/jre /opt/jre
COPY --from=build /source/docker/target/doc /usr/share/doc/quorate
COPY --from=build /source/lab/commands/target/lib /opt/quorate/lib
COPY --from=build /source/lab/commands/target/quorate.jar /opt/quorate/
COPY quorate docker/entrypoint.sh docker/cassandra.sh docker/startup.sh docker/healthcheck.sh docker/tool.sh /opt/quorate/
COPY docs/monitoring /opt/quorate/monitoring
ENV JAVA_HOME=/opt/jre PATH=$PATH:/opt/quorate
# Scripts and tools for Cassandra's image call its programs by name. Its volume is no VOLUME here, so
# that the entrypoint sees whether a user has mounted one.
# A container may be given any user, which creates its private directories in $data. Without one,
# the entrypoint starts as root, takes over the mounted directories, and becomes user 999.
RUN data='/var/lib/quorate /var/lib/cassandra' \
    && mkdir -p $data /var/backups/quorate /etc/quorate /docker-entrypoint-initdb.d /opt/cassandra \
    && printf '#!/bin/sh\nexec /opt/quorate/tool.sh shell "$@"\n' > /opt/quorate/cqlsh \
    && printf '#!/bin/sh\nexec /opt/quorate/tool.sh nodetool "$@"\n' > /opt/quorate/nodetool \
    && printf '#!/bin/sh\nexec /opt/quorate/entrypoint.sh cassandra "$@"\n' > /opt/quorate/cassandra \
    && chmod 755 /opt/quorate/*.sh /opt/quorate/cqlsh /opt/quorate/nodetool /opt/quorate/cassandra \
    && ln -s /opt/quorate /opt/cassandra/bin \
    && ln -s /opt/quorate/entrypoint.sh /usr/local/bin/docker-entrypoint.sh \
    && ln -s /opt/quorate/entrypoint.sh /docker-entrypoint.sh \
    && printf '%s:x:999:999::/var/lib/quorate:/bin/false\n' quorate cassandra >> /etc/passwd \
    && printf '%s:x:999:\n' quorate cassandra >> /etc/group \
    && chmod 1777 $data && chmod 770 /var/backups/quorate && chmod 775 /etc/quorate \
    && chown 999:0 $data /var/backups/quorate /etc/quorate
# Optional: without the cache a server takes twice as long to start. A slow machine may not make it.
RUN timeout 600 quorate startup-cache \
    || { tail -n 40 /opt/quorate/quorate.aot.log; echo "the image has no startup cache"; }
VOLUME /var/lib/quorate
EXPOSE 7000 7080 9042
# A check waits up to 30 s for a node that starts, and not for one that has failed. So a start may take
# 90 s, and a failure is known after a few. In a start period, Docker would ignore the failure.
HEALTHCHECK --interval=2s --timeout=45s --retries=3 CMD ["/opt/quorate/healthcheck.sh", "30"]
ENTRYPOINT ["/opt/quorate/entrypoint.sh"]
