package trial

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/etcdserver/api/v3rpc/rpctypes"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"

	"../load"
	"../plan"
)

const (
	fillWorkers  = 64
	writeTimeout = 30 * time.Second
)

// prepare writes the data, chooses the leader and creates the users.
func (t *trial) prepare() error {
	for _, step := range []func() error{t.grantLeases, t.writeKeys, t.writeV2Keys, t.placeLeader, t.enableAuth} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// fill makes many writes, each of which is safe to repeat.
func (t *trial) fill(count, workers int, write func(ctx context.Context, i int) error) error {
	return load.InParallel(count, workers, func(i int) error {
		return t.retry(writeTimeout, func(ctx context.Context) error { return write(ctx, i) })
	})
}

func (t *trial) grantLeases() error {
	leases := pb.NewLeaseClient(t.admins[0].ActiveConnection())
	return t.fill(1+t.Data.Leases, 4*fillWorkers, func(ctx context.Context, i int) error {
		_, err := leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(plan.BulkLease + i), TTL: 3600})
		if rpctypes.Error(err) == rpctypes.ErrLeaseExist {
			return nil
		}
		return err
	})
}

func (t *trial) value(size int) string { return string(load.Value(size, t.Data.Compressible)) }

func (t *trial) writeKeys() error {
	var options []clientv3.OpOption
	if t.Data.Leased {
		options = append(options, clientv3.WithLease(plan.BulkLease))
	}
	if err := t.writePrefix(plan.BulkPrefix, t.Data.Keys, t.value(t.Data.ValueSize), options...); err != nil {
		return err
	}
	if err := t.writePrefix(plan.SmallPrefix, plan.SmallKeys, "small"); err != nil {
		return err
	}
	return t.retry(writeTimeout, func(ctx context.Context) error {
		put, get := clientv3.OpPut(plan.HotKey, t.value(t.Data.HotSize)), clientv3.OpGet(plan.HotKey)
		response, err := t.admins[0].Txn(ctx).Then(put, get).Commit()
		if err == nil {
			t.job.HotVersion = response.Responses[1].GetResponseRange().Kvs[0].Version
		}
		return err
	})
}

func (t *trial) writePrefix(prefix string, keys int, value string, options ...clientv3.OpOption) error {
	perTxn := 1 + 1_000_000/(len(value)+8000)
	if len(value) > 100_000 {
		perTxn = 1
	}
	return t.fill((keys+perTxn-1)/perTxn, 16, func(ctx context.Context, txn int) error {
		var puts []clientv3.Op
		for i := txn * perTxn; i < keys && len(puts) < perTxn; i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%07d", prefix, i), value, options...))
		}
		_, err := t.admins[0].Txn(ctx).Then(puts...).Commit()
		return err
	})
}

func (t *trial) writeV2Keys() error {
	if !t.UsesV2() {
		return nil
	}
	bulk := t.value(t.Data.ValueSize)
	return t.fill(1+t.Data.V2Keys, fillWorkers, func(ctx context.Context, i int) error {
		key, value := fmt.Sprint(plan.BulkPrefix, i), bulk
		if i == 0 {
			key, value = plan.HotKey, t.value(t.Data.HotSize)
		}
		_, err := t.request(ctx, http.MethodPut, t.members.URL(0)+"/v2/keys"+key, "value="+value)
		return err
	})
}

// request makes an HTTP request with a form as its body, and returns the body of the response.
func (t *trial) request(ctx context.Context, method, url, form string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(form))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := t.http.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= 300 {
		err = fmt.Errorf("%s: %s %.200s", url, response.Status, body)
	}
	return string(body), err
}

// placeLeader keeps the result of the first election from deciding whether the clients use the leader.
func (t *trial) placeLeader() error {
	wanted := 0
	if t.Cluster.Follower {
		wanted = 1
	}
	return t.retry(writeTimeout, func(ctx context.Context) error {
		client := pb.NewMaintenanceClient(t.admins[wanted].ActiveConnection())
		status, err := client.Status(ctx, &pb.StatusRequest{})
		if err != nil || status.Leader == status.Header.MemberId {
			return err
		}
		for _, admin := range t.admins {
			admin.MoveLeader(ctx, status.Header.MemberId) // Only the leader accepts this.
		}
		return fmt.Errorf("member %d does not become the leader", wanted)
	})
}

func (t *trial) enableAuth() error {
	if !t.Cluster.Auth {
		return nil
	}
	admin, users := t.admins[0], []string{"root"}
	for i := 0; i < plan.MaxUsers; i++ {
		users = append(users, load.UserName(i))
	}
	if _, err := admin.RoleAdd(t.ctx, "root"); err != nil {
		return err
	}
	for _, user := range users {
		if _, err := admin.UserAdd(t.ctx, user, load.Password); err != nil {
			return err
		}
		if _, err := admin.UserGrantRole(t.ctx, user, "root"); err != nil {
			return err
		}
	}
	if _, err := admin.AuthEnable(t.ctx); err != nil {
		return err
	}
	return t.retry(writeTimeout, func(context.Context) error { return t.connectAdmins("root") })
}
