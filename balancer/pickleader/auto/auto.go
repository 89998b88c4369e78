// Package auto gives every clientv3 of a program the policy that the environment variable ETCD_BALANCER names. It is for programs
// that take no dial options, such as kube-apiserver:
//
//	import _ "etcdsim-balancer/pickleader/auto"
//
// If the variable is empty or "round-robin", nothing changes. An unknown policy ends the program with exit code 2.
//
// The package replaces gRPC's balancer round_robin, and for follow-leader and nearest-healthy wraps its protobuf codec. Both are
// global, but channels to other servers than etcd behave as before. Streams cannot be moved this way.
package auto

import (
	"fmt"
	"log"
	"os"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/routing"
	"etcdsim-balancer/pickleader"
)

func init() {
	name := os.Getenv("ETCD_BALANCER")
	if name == "" || name == "round-robin" {
		return
	}
	policy, err := pickleader.ParsePolicy(name)
	if err != nil {
		fmt.Fprintf(os.Stderr, "error: ETCD_BALANCER: %v\nhint: unset it for round robin\n", err)
		os.Exit(2)
	}
	routing.Logf = func(format string, args ...any) { log.Printf("pickleader: "+format, args...) }
	routing.ReplaceRoundRobin(name)
	if decision.Policies[string(policy)].Eager {
		encoding.RegisterCodecV2(termReadingCodec{encoding.GetCodecV2(proto.Name)})
	}
}

// termReadingCodec does the work of an interceptor, which only a dial option could install.
type termReadingCodec struct{ encoding.CodecV2 }

func (c termReadingCodec) Unmarshal(data mem.BufferSlice, message any) error {
	err := c.CodecV2.Unmarshal(data, message)
	if err == nil {
		routing.ReadTerm(message)
	}
	return err
}
