package main

// This file adds the policies of ../balancer. build-on-debian.sh leaves it out, since Debian's gRPC is too old for them.

import "etcdsim-balancer/pickleader"

func init() {
	for _, policy := range pickleader.Policies() {
		balancers[string(policy)] = policy.DialOptions()
	}
}
