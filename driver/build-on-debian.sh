#!/bin/sh
# Builds the driver from the packages golang-go and golang-etcd-server-dev, without a download.
set -eu
[ $# = 1 ] || { echo "usage: sh build-on-debian.sh OUTPUT_FILE" >&2; exit 2; }
export GO111MODULE=off CGO_ENABLED=0 GOPATH=/usr/share/gocode
copy=$(mktemp -d)
trap 'rm -r "$copy"' EXIT
cp "$(dirname "$0")"/*.go "$copy"
# Debian's gRPC is too old for the policies of ../balancer, so this driver has only round robin.
rm "$copy/policies.go"
# etcd 3.4 has its packages elsewhere.
if [ -d "$GOPATH/src/go.etcd.io/etcd/clientv3" ]; then
  sed -i -e 's#etcd/client/v3#etcd/clientv3#; s#api/v3/version#version#' \
    -e 's#api/v3/mvccpb#mvcc/mvccpb#; s#api/v3/etcdserverpb#etcdserver/etcdserverpb#' "$copy"/*.go
fi
go build -o "$1" "$copy"/*.go
