package load

import (
	"context"

	"go.etcd.io/etcd/clientv3"
	electionpb "go.etcd.io/etcd/etcdserver/api/v3election/v3electionpb"
	lockpb "go.etcd.io/etcd/etcdserver/api/v3lock/v3lockpb"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"

	"../plan"
)

var (
	leaseGrant      = rpc{"/etcdserverpb.Lease/LeaseGrant", "lease/grant"}
	leaseRevoke     = rpc{"/etcdserverpb.Lease/LeaseRevoke", "lease/revoke"}
	leaseTimeToLive = rpc{"/etcdserverpb.Lease/LeaseTimeToLive", "lease/timetolive"}
	leaseLeases     = rpc{"/etcdserverpb.Lease/LeaseLeases", "lease/leases"}
	lockLock        = rpc{"/v3lockpb.Lock/Lock", "lock/lock"}
	lockUnlock      = rpc{"/v3lockpb.Lock/Unlock", "lock/unlock"}
)

// needLease grants the client a lease unless it has one. The lease outlives every outage that a workload can have.
func (c *client) needLease(ctx context.Context) error {
	if c.lease != 0 {
		return nil
	}
	var response pb.LeaseGrantResponse
	err := c.invoke(ctx, leaseGrant, &pb.LeaseGrantRequest{TTL: 120}, &response)
	c.lease = response.ID
	return err
}

func (c *client) grantAndRevoke(ctx context.Context) error {
	if err := c.needLease(ctx); err != nil {
		return err
	}
	request := &pb.LeaseRevokeRequest{ID: c.lease}
	c.lease = 0
	return c.invoke(ctx, leaseRevoke, request, nil)
}

func (c *client) keepAlive(ctx context.Context) error {
	if err := c.needLease(ctx); err != nil {
		return err
	}
	_, err := c.grpc.KeepAliveOnce(ctx, clientv3.LeaseID(c.lease))
	return err
}

func (c *client) leaseKeys(ctx context.Context) error {
	return c.invoke(ctx, leaseTimeToLive, &pb.LeaseTimeToLiveRequest{ID: plan.BulkLease, Keys: true}, nil)
}

func (c *client) leaseList(ctx context.Context) error {
	return c.invoke(ctx, leaseLeases, &pb.LeaseLeasesRequest{}, nil)
}

func (c *client) lock(ctx context.Context) error {
	if err := c.needLease(ctx); err != nil {
		return err
	}
	var held lockpb.LockResponse
	request := &lockpb.LockRequest{Name: []byte("/locks/" + c.Name), Lease: c.lease}
	if err := c.invoke(ctx, lockLock, request, &held); err != nil {
		return err
	}
	return c.invoke(ctx, lockUnlock, &lockpb.UnlockRequest{Key: held.Key}, nil)
}

func (c *client) elect(ctx context.Context) error {
	if err := c.needLease(ctx); err != nil {
		return err
	}
	const service = "/v3electionpb.Election/"
	name := []byte("/elections/" + c.Name)
	var won electionpb.CampaignResponse
	request := &electionpb.CampaignRequest{Name: name, Lease: c.lease}
	if err := c.invoke(ctx, rpc{method: service + "Campaign"}, request, &won); err != nil {
		return err
	}
	if err := c.stream(ctx, service+"Observe", &electionpb.LeaderRequest{Name: name}, 1); err != nil {
		return err
	}
	return c.invokeAll(ctx, []step{
		{rpc{method: service + "Proclaim"}, &electionpb.ProclaimRequest{Leader: won.Leader, Value: []byte(c.id())}},
		{rpc{method: service + "Leader"}, &electionpb.LeaderRequest{Name: name}},
		{rpc{method: service + "Resign"}, &electionpb.ResignRequest{Leader: won.Leader}},
	})
}
