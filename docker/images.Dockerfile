# The images of Dockerfile, for Dependabot, which cannot read an ARG. Nothing builds this file.
# If a line changes, DependabotTest fails until Dockerfile has the same image.
FROM debian:13-slim AS base
FROM maven:3-eclipse-temurin-25 AS builder
