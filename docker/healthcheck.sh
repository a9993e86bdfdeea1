#!/bin/bash
# Healthy means that the node serves clients. A node that is cut off still does, at ONE.
exec 3<>/dev/tcp/127.0.0.1/7080 || exit 1
printf 'GET /health/ready?for=clients HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
IFS= read -r status <&3
case $status in *" 200 "*) exit 0 ;; *) exit 1 ;; esac
