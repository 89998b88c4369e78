package main

import (
	"context"
	"fmt"
	"log"
	"strings"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A request is one of src/model/api/request.ts.
type request struct {
	Kind, Key, RangeEnd               string
	Limit, Revision, LeaseID, TTLSec  int64
	Serializable, CountOnly, KeysOnly bool
	Value                             struct {
		Text      string
		SizeBytes int
	}
	Compares []struct {
		Key, Target, Result string
		Operand             int64
	}
	Success, Failure []request
}

// Orders number their leases, because etcd's IDs are too large for JavaScript.
var leaseIDs, leaseNumbers sync.Map

func leaseID(number int64) clientv3.LeaseID {
	found, _ := leaseIDs.Load(number)
	id, _ := found.(clientv3.LeaseID)
	return id
}

func leaseNumber(id int64) int64 {
	found, _ := leaseNumbers.Load(id)
	number, _ := found.(int64)
	return number
}

func call(ctx context.Context, client *clientv3.Client, o order) {
	if o.TimeoutUs > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, microseconds(o.TimeoutUs))
		defer cancel()
	}
	if reply, err := o.Request.send(ctx, client); err != nil {
		emit(o.ID, "failed", failure(err))
	} else {
		emit(o.ID, "answered", reply)
	}
}

func (r request) send(ctx context.Context, client *clientv3.Client) (object, error) {
	switch r.Kind {
	case "lease-grant":
		lease, err := client.Grant(ctx, r.TTLSec)
		if err != nil {
			return nil, err
		}
		leaseIDs.Store(r.LeaseID, lease.ID)
		leaseNumbers.Store(int64(lease.ID), r.LeaseID)
		return object{"header": headerOf(lease.ResponseHeader), "leaseId": r.LeaseID, "ttlSec": lease.TTL}, nil
	case "compact":
		response, err := client.Compact(ctx, r.Revision)
		if err != nil {
			return nil, err
		}
		return object{"header": headerOf(response.Header)}, nil
	}
	switch response, err := client.Do(ctx, r.op()); {
	case err != nil:
		return nil, err
	case response.Get() != nil:
		return rangeReply(response.Get()), nil
	case response.Put() != nil:
		return object{"header": headerOf(response.Put().Header)}, nil
	case response.Del() != nil:
		return object{"header": headerOf(response.Del().Header), "deleted": response.Del().Deleted}, nil
	default:
		return txnReply(response.Txn()), nil
	}
}

var targets = map[string]func(string) clientv3.Cmp{"version": clientv3.Version, "mod": clientv3.ModRevision}

func (r request) op() clientv3.Op {
	switch r.Kind {
	case "put":
		value := r.Value.Text + strings.Repeat(" ", r.Value.SizeBytes-len(r.Value.Text))
		return clientv3.OpPut(r.Key, value, clientv3.WithLease(leaseID(r.LeaseID)))
	case "delete-range":
		return clientv3.OpDelete(r.Key, clientv3.WithRange(r.RangeEnd))
	case "range":
		return clientv3.OpGet(r.Key, clientv3.WithRange(r.RangeEnd), clientv3.WithLimit(r.Limit), clientv3.WithRev(r.Revision),
			when(r.Serializable, clientv3.WithSerializable()), when(r.CountOnly, clientv3.WithCountOnly()),
			when(r.KeysOnly, clientv3.WithKeysOnly()))
	case "txn":
		var compares []clientv3.Cmp
		for _, c := range r.Compares {
			compares = append(compares, clientv3.Compare(targets[c.Target](c.Key), c.Result, c.Operand))
		}
		return clientv3.OpTxn(compares, ops(r.Success), ops(r.Failure))
	}
	log.Fatalf("unknown request %q", r.Kind)
	return clientv3.Op{}
}

func ops(requests []request) (all []clientv3.Op) {
	for _, r := range requests {
		all = append(all, r.op())
	}
	return all
}

func when(isWanted bool, option clientv3.OpOption) clientv3.OpOption {
	if isWanted {
		return option
	}
	return func(*clientv3.Op) {}
}

type header interface {
	GetMemberId() uint64
	GetRevision() int64
	GetRaftTerm() uint64
}

func headerOf(h header) object {
	return object{"memberId": fmt.Sprint(h.GetMemberId()), "revision": h.GetRevision(), "raftTerm": h.GetRaftTerm()}
}

func keyValue(kv *mvccpb.KeyValue) object {
	return object{
		"key": string(kv.Key), "value": string(kv.Value), "lease": leaseNumber(kv.Lease),
		"createRevision": kv.CreateRevision, "modRevision": kv.ModRevision, "version": kv.Version,
	}
}

func rangeReply(response *clientv3.GetResponse) object {
	kvs := []object{}
	for _, kv := range response.Kvs {
		kvs = append(kvs, keyValue(kv))
	}
	return object{"header": headerOf(response.Header), "kvs": kvs, "count": response.Count, "more": response.More}
}

func txnReply(response *clientv3.TxnResponse) object {
	parts := []object{}
	for _, part := range response.Responses {
		if read := part.GetResponseRange(); read != nil {
			parts = append(parts, object{"Range": rangeReply((*clientv3.GetResponse)(read))})
		} else if deletion := part.GetResponseDeleteRange(); deletion != nil {
			parts = append(parts, object{"DeleteRange": object{"deleted": deletion.Deleted}})
		} else {
			parts = append(parts, object{"Put": object{}})
		}
	}
	return object{"header": headerOf(response.Header), "succeeded": response.Succeeded, "responses": parts}
}

func failure(err error) object {
	found, isStatus := status.FromError(err)
	if ofEtcd, ok := err.(interface{ Code() codes.Code }); ok {
		found = status.New(ofEtcd.Code(), err.Error())
	} else if !isStatus {
		found = status.FromContextError(err)
	}
	return object{"kind": "error", "code": found.Code().String(), "text": found.Message()}
}
