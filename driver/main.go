// The driver lets `etcdsim verify` use Go's clientv3. It reads orders from stdin and writes events to stdout, one JSON object per line.
// It has no workload of its own, and connects only to the endpoints in its orders. src/tools/verify/real/go-driver.ts is its other end.
//
// A "dial" order may name a balancer, such as {"id": 1, "kind": "dial", "endpoints": [...], "balancer": "follow-leader"}. The client
// then gets that policy's dial options, and shares one poll with the other clients that have the same policy and endpoints. Its streams
// are not moved. Without a balancer, it has clientv3's own round robin.
//
// With any argument, the driver prints its versions, and on a second line the balancers that it has:
//
//	etcdsim driver 1, clientv3 3.6.14, grpc-go 1.82.1
//	balancers: follow-leader nearest-healthy pick-leader round-robin writes-to-leader
//
// A driver of etcdsim 1.1 or earlier prints no second line, and would ignore the balancer of an order.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"sort"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
)

// protocol rises when orders or events change in a way that an earlier caller would not understand.
const protocol = 1

type order struct {
	ID     int
	Kind   string
	Client int // the ID of its "dial"

	Endpoints          []string
	Balancer           string
	KeepaliveTimeUs    int64
	KeepaliveTimeoutUs int64

	Request   request
	TimeoutUs int64
	Watch     watchOptions
	LeaseID   int64
}

type object = map[string]interface{}

var output = log.New(os.Stdout, "", 0)

// emit reports an event of the order with this ID.
func emit(id int, kind string, reply object) {
	line, err := json.Marshal(object{"id": id, "kind": kind, "reply": reply})
	must(err)
	output.Print(string(line))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func microseconds(count int64) time.Duration { return time.Duration(count) * time.Microsecond }

// balancers has the dial options of each balancer. policies.go adds to it.
var balancers = map[string][]grpc.DialOption{"round-robin": nil}

func balancerNames() string {
	var names []string
	for name := range balancers {
		names = append(names, name)
	}
	sort.Strings(names)
	return strings.Join(names, " ")
}

func dial(o order) *clientv3.Client {
	balancer, isKnown := balancers[o.Balancer]
	if !isKnown && o.Balancer != "" {
		log.Fatalf("unknown balancer %q: this driver has %s", o.Balancer, balancerNames())
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            o.Endpoints,
		DialKeepAliveTime:    microseconds(o.KeepaliveTimeUs),
		DialKeepAliveTimeout: microseconds(o.KeepaliveTimeoutUs),
		DialOptions:          append([]grpc.DialOption{grpc.WithChainStreamInterceptor(observeRenewals)}, balancer...),
	})
	must(err)
	go func() {
		connection := client.ActiveConnection()
		// Newer releases connect only on demand, and older ones lack this method.
		if lazy, ok := interface{}(connection).(interface{ Connect() }); ok {
			lazy.Connect()
		}
		for state := connection.GetState(); state != connectivity.Ready; state = connection.GetState() {
			connection.WaitForStateChange(context.Background(), state)
		}
		emit(o.ID, "ready", nil)
	}()
	return client
}

var tasks = map[string]func(context.Context, *clientv3.Client, order){"call": call, "watch": watch, "keep-alive": keepAlive}

func main() {
	if len(os.Args) > 1 {
		fmt.Printf("etcdsim driver %d, clientv3 %s, grpc-go %s\n", protocol, version.Version, grpc.Version)
		fmt.Println("balancers:", balancerNames())
		return
	}
	clients := map[int]*clientv3.Client{}
	var cancels sync.Map
	for input := json.NewDecoder(os.Stdin); ; {
		var o order
		err := input.Decode(&o)
		if err == io.EOF {
			return
		}
		must(err)
		switch task, client := tasks[o.Kind], clients[o.Client]; {
		case o.Kind == "dial":
			clients[o.ID] = dial(o)
		case o.Kind == "cancel":
			if cancel, ok := cancels.Load(o.ID); ok {
				cancel.(context.CancelFunc)()
			}
		case task != nil && client != nil:
			ctx, cancel := context.WithCancel(context.Background())
			cancels.Store(o.ID, cancel)
			go func() {
				defer cancel()
				task(ctx, client, o)
				cancels.Delete(o.ID)
			}()
		default:
			log.Fatalf("unknown order %q for client %d", o.Kind, o.Client)
		}
	}
}
