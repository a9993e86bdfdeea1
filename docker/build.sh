#!/bin/sh
# Builds the image: docker/build.sh [TAG]. JAVA_HOME must be a JDK 25; BASE may name another base image.
# LICENSES may name a directory with the licences of the libraries, as release/build makes it.
set -eu
cd "$(dirname "$0")/.."
tag=${1:-quorate:latest}
[ -f lab/commands/target/quorate.jar ] || { echo "build first: ./mvnw -Dquick package" >&2; exit 1; }
rm -rf docker/target
release/runtime docker/target/jre
mkdir docker/target/doc
[ -z "${LICENSES:-}" ] || cp -R "$LICENSES" docker/target/doc/licenses
base=${BASE:-$(sed -n 's/^ARG BASE=//p' docker/Dockerfile)}
docker build -t "$tag" --build-arg BASE="$base" --build-arg BUILDER="$base" --build-arg IS_BUILT=yes \
  -f docker/Dockerfile .
