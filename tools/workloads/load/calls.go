package load

import (
	"context"
	"fmt"
	"math"
	"net/http"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"

	"../plan"
)

// calls implements each of plan.Calls, apart from the watches.
var calls = map[string]func(*client, context.Context) error{
	"put":              (*client).put,
	"put-and-list":     (*client).putAndList,
	"publish":          (*client).publish,
	"delete":           (*client).fillAndDelete,
	"get":              (*client).get,
	"list":             (*client).list,
	"list-small":       read(plan.SmallPrefix, pb.RangeRequest{}),
	"list-sorted":      read(plan.BulkPrefix, pb.RangeRequest{SortOrder: descend, SortTarget: pb.RangeRequest_MOD}),
	"list-in-txn":      (*client).listInTxn,
	"list-stream":      (*client).listAsStream,
	"page":             read(plan.BulkPrefix, pb.RangeRequest{Limit: 100}),
	"count":            read(plan.BulkPrefix, pb.RangeRequest{CountOnly: true, Serializable: true}),
	"grant-and-revoke": (*client).grantAndRevoke,
	"keep-alive":       (*client).keepAlive,
	"lease-keys":       (*client).leaseKeys,
	"lease-list":       (*client).leaseList,
	"lock":             (*client).lock,
	"elect":            (*client).elect,
	"login":            (*client).login,
	"manage-users":     (*client).manageUsers,
	"manage-members":   (*client).manageMembers,
	"status":           (*client).status,
	"hash":             (*client).hash,
	"snapshot":         (*client).snapshot,
}

const descend = pb.RangeRequest_DESCEND

var (
	kvRange  = rpc{"/etcdserverpb.KV/Range", "kv/range"}
	kvPut    = rpc{"/etcdserverpb.KV/Put", "kv/put"}
	kvDelete = rpc{"/etcdserverpb.KV/DeleteRange", "kv/deleterange"}
	kvTxn    = rpc{"/etcdserverpb.KV/Txn", "kv/txn"}
)

func over(prefix string, request pb.RangeRequest) *pb.RangeRequest {
	request.Key, request.RangeEnd = []byte(prefix), []byte(clientv3.GetPrefixRangeEnd(prefix))
	return &request
}

func putOp(key string, value []byte) *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte(key), Value: value}}}
}

func listOp() *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: over(plan.BulkPrefix, pb.RangeRequest{})}}
}

func read(prefix string, request pb.RangeRequest) func(*client, context.Context) error {
	return func(c *client, ctx context.Context) error { return c.invoke(ctx, kvRange, over(prefix, request), nil) }
}

func (c *client) put(ctx context.Context) error {
	if c.Protocol == plan.V2 {
		return c.http.send(ctx, http.MethodPut, "/v2/keys"+c.key(), append([]byte("value="), c.value...), nil)
	}
	return c.invoke(ctx, kvPut, &pb.PutRequest{Key: []byte(c.key()), Value: c.value}, nil)
}

func (c *client) putAndList(ctx context.Context) error {
	return c.invoke(ctx, kvTxn, &pb.TxnRequest{Success: []*pb.RequestOp{putOp(c.key(), c.value), listOp()}}, nil)
}

// publish gives the watchers an event.
func (c *client) publish(ctx context.Context) error {
	value := Value(c.job.Data.HotSize, c.job.Data.Compressible)
	return c.invoke(ctx, kvPut, &pb.PutRequest{Key: []byte(plan.HotKey), Value: value}, nil)
}

// fillAndDelete writes some hundreds of keys, and deletes them with one call.
func (c *client) fillAndDelete(ctx context.Context) error {
	prefix := "/scratch/" + c.id() + "/"
	for batch := 0; batch < 5; batch++ {
		var txn pb.TxnRequest
		for i := 0; i < 128; i++ {
			txn.Success = append(txn.Success, putOp(fmt.Sprint(prefix, batch, "-", i), nil))
		}
		if err := c.invoke(ctx, kvTxn, &txn, nil); err != nil {
			return err
		}
	}
	keys := over(prefix, pb.RangeRequest{})
	request := &pb.DeleteRangeRequest{Key: keys.Key, RangeEnd: keys.RangeEnd, PrevKv: c.PrevKV}
	return c.invoke(ctx, kvDelete, request, nil)
}

func (c *client) get(ctx context.Context) error {
	if c.Protocol == plan.V2 {
		return c.http.send(ctx, http.MethodGet, "/v2/keys"+plan.HotKey, nil, nil)
	}
	return c.invoke(ctx, kvRange, &pb.RangeRequest{Key: []byte(plan.HotKey)}, nil)
}

func (c *client) list(ctx context.Context) error {
	if c.Protocol == plan.V2 {
		return c.http.send(ctx, http.MethodGet, "/v2/keys"+plan.DataPrefix+"?recursive=true", nil, nil)
	}
	return c.invoke(ctx, kvRange, over(plan.BulkPrefix, pb.RangeRequest{}), nil)
}

func (c *client) listInTxn(ctx context.Context) error {
	return c.invoke(ctx, kvTxn, &pb.TxnRequest{Success: []*pb.RequestOp{listOp()}}, nil)
}

// listAsStream uses an RPC of etcd 3.7, which older servers refuse.
func (c *client) listAsStream(ctx context.Context) error {
	return c.stream(ctx, "/etcdserverpb.KV/RangeStream", over(plan.BulkPrefix, pb.RangeRequest{}), math.MaxInt)
}
