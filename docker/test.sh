#!/bin/sh
# Builds the image, and runs the tests that need a Docker engine. JAVA_HOME must be a JDK 25.
set -eu
cd "$(dirname "$0")/.."
export QUORATE_IMAGE=quorate:test
.mvn/maven -B -ntp -Dquick package
docker/build.sh "$QUORATE_IMAGE"
exec .mvn/maven -B -ntp package -Dgroups=docker -Dtest.excluded=manual -Dtest.progress=true
