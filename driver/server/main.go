// Command etcd is the unmodified etcd server of the release that go.mod names. The differential test compares the
// simulated server with it: see docs/internals/differential-test.md.
//
//	go build -C driver/server -o ../../etcd
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
