package load

import (
	"context"
	"fmt"
	"math"

	"github.com/gogo/protobuf/proto"
	"go.etcd.io/etcd/auth/authpb"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

func auth(method, route string) rpc { return rpc{"/etcdserverpb.Auth/" + method, "auth/" + route} }

func maintenance(method, route string) rpc {
	return rpc{"/etcdserverpb.Maintenance/" + method, "maintenance/" + route}
}

var authenticate = auth("Authenticate", "authenticate")

type step struct {
	call    rpc
	request proto.Message
}

// invokeAll makes the calls in order, until one fails.
func (c *client) invokeAll(ctx context.Context, steps []step) error {
	for _, step := range steps {
		if err := c.invoke(ctx, step.call, step.request, nil); err != nil {
			return err
		}
	}
	return nil
}

func (c *client) login(ctx context.Context) error {
	return c.invoke(ctx, authenticate, &pb.AuthenticateRequest{Name: UserName(c.index), Password: Password}, nil)
}

func (c *client) manageUsers(ctx context.Context) error {
	name, key := fmt.Sprint(c.Name, "-", c.index, "-", c.calls), []byte("/private")
	permission := &authpb.Permission{PermType: authpb.READWRITE, Key: key}
	if !c.job.Auth {
		if err := c.invoke(ctx, auth("AuthDisable", "disable"), &pb.AuthDisableRequest{}, nil); err != nil {
			return err
		}
	}
	return c.invokeAll(ctx, []step{
		{auth("UserAdd", "user/add"), &pb.AuthUserAddRequest{Name: name, Password: Password}},
		{auth("RoleAdd", "role/add"), &pb.AuthRoleAddRequest{Name: name}},
		{auth("RoleGrantPermission", "role/grant"), &pb.AuthRoleGrantPermissionRequest{Name: name, Perm: permission}},
		{auth("UserGrantRole", "user/grant"), &pb.AuthUserGrantRoleRequest{User: name, Role: name}},
		{auth("UserChangePassword", "user/changepw"), &pb.AuthUserChangePasswordRequest{Name: name, Password: name}},
		{auth("UserGet", "user/get"), &pb.AuthUserGetRequest{Name: name}},
		{auth("RoleGet", "role/get"), &pb.AuthRoleGetRequest{Role: name}},
		{auth("UserList", "user/list"), &pb.AuthUserListRequest{}},
		{auth("RoleList", "role/list"), &pb.AuthRoleListRequest{}},
		{auth("UserRevokeRole", "user/revoke"), &pb.AuthUserRevokeRoleRequest{Name: name, Role: name}},
		{auth("RoleRevokePermission", "role/revoke"), &pb.AuthRoleRevokePermissionRequest{Role: name, Key: key}},
		{auth("RoleDelete", "role/delete"), &pb.AuthRoleDeleteRequest{Role: name}},
		{auth("UserDelete", "user/delete"), &pb.AuthUserDeleteRequest{Name: name}},
	})
}

// manageMembers adds a learner that never starts and removes it again. Its other requests change nothing.
func (c *client) manageMembers(ctx context.Context) error {
	added, err := c.grpc.MemberAddAsLearner(ctx, []string{c.job.UnusedURL})
	if err != nil {
		return err
	}
	// The server must refuse these two, because the learner is behind and the downgrade names no version.
	c.grpc.MemberPromote(ctx, added.Member.ID)
	c.invoke(ctx, maintenance("Downgrade", "downgrade"), &opaque{}, nil)

	removed, err := c.grpc.MemberRemove(ctx, added.Member.ID)
	if err == nil {
		_, err = c.grpc.MemberUpdate(ctx, removed.Members[0].ID, removed.Members[0].PeerURLs)
	}
	return err
}

func (c *client) status(ctx context.Context) error {
	return c.invokeAll(ctx, []step{
		{maintenance("Status", "status"), &pb.StatusRequest{}},
		{maintenance("Alarm", "alarm"), &pb.AlarmRequest{}},
		{rpc{"/etcdserverpb.Cluster/MemberList", "cluster/member/list"}, &pb.MemberListRequest{}},
		{auth("AuthStatus", "status"), &opaque{}},
	})
}

func (c *client) hash(ctx context.Context) error {
	return c.invokeAll(ctx, []step{
		{maintenance("Hash", "hash"), &pb.HashRequest{}},
		{maintenance("HashKV", "hashkv"), &pb.HashKVRequest{}},
	})
}

func (c *client) snapshot(ctx context.Context) error {
	return c.stream(ctx, "/etcdserverpb.Maintenance/Snapshot", &pb.SnapshotRequest{}, math.MaxInt)
}
