package load

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"strings"

	"github.com/gogo/protobuf/proto"
	"go.etcd.io/etcd/clientv3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding/gzip"

	"../plan"
)

// Password is the password of every user.
const Password = "secret"

// UserName returns the name of one of the plan.MaxUsers users that make calls.
func UserName(i int) string { return fmt.Sprint("user", i%plan.MaxUsers) }

// Dial returns etcd's own client, without its log output. The user is empty if authentication is off.
func Dial(ctx context.Context, url string, config *tls.Config, user string, options ...grpc.DialOption) (
	*clientv3.Client, error) {
	log := zap.NewProductionConfig()
	log.Level = zap.NewAtomicLevelAt(zap.FatalLevel)
	return clientv3.New(clientv3.Config{
		Context: ctx, Endpoints: []string{url}, TLS: config, Username: user, Password: Password, LogConfig: &log,
		DialOptions: options,
	})
}

// connection has either a gRPC client or an HTTP client, depending on the protocol of its group.
type connection struct {
	grpc *clientv3.Client
	http *httpClient
}

// connect opens the connection with this index in its group.
func (g *group) connect(index int) (*connection, error) {
	// Modest clients have an address and a user of their own, so that a fair server can tell them from the others.
	source, user := net.IPv4(127, 0, 0, 3), UserName(1)
	if g.IsModest() {
		source, user = net.IPv4(127, 0, 0, 2), UserName(0)
	} else if g.Spread {
		source, user = net.IPv4(127, 0, 1, byte(1+index%250)), UserName(1+index%(plan.MaxUsers-1))
	}
	if !g.job.Auth {
		user = ""
	}

	if g.Protocol != plan.GRPC {
		transport := &http.Transport{
			TLSClientConfig:    g.tls,
			DisableCompression: !g.Gzip,
			DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
				return dialLink(ctx, address, source, g)
			},
		}
		client := &httpClient{transport: transport, url: g.job.HTTPURL, user: user, chunked: g.Protocol == plan.Chunked}
		return &connection{http: client}, client.connect()
	}

	options := append(resetCodeOptions(user != ""),
		grpc.WithBlock(),
		grpc.WithContextDialer(func(ctx context.Context, url string) (net.Conn, error) {
			return dialLink(ctx, url[strings.LastIndex(url, "/")+1:], source, g)
		}))
	client, err := Dial(context.Background(), g.job.GRPCURL, g.tls, user, options...)
	return &connection{grpc: client}, err
}

// rpc names a method in both protocols.
type rpc struct{ method, route string }

func (g *group) callOptions() []grpc.CallOption {
	options := []grpc.CallOption{grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(math.MaxInt32)}
	if g.Gzip {
		options = append(options, grpc.UseCompressor(gzip.Name))
	}
	return options
}

// invoke makes a unary call. A gRPC call passes through the retry logic of etcd's client. If the response is nil, it
// is not decoded, which saves the processor time that large responses would take from the members.
func (c *client) invoke(ctx context.Context, call rpc, request, response proto.Message) error {
	if c.http != nil {
		return c.http.invoke(ctx, call.route, request, response)
	}
	if response == nil {
		response = &opaque{}
	}
	return c.grpc.ActiveConnection().Invoke(ctx, call.method, request, response, c.callOptions()...)
}

// stream sends one request and reads responses until the stream ends, or until it has the given number of them.
func (c *client) stream(ctx context.Context, method string, request proto.Message, responses int) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	description := &grpc.StreamDesc{ServerStreams: true}
	stream, err := c.grpc.ActiveConnection().NewStream(ctx, description, method, c.callOptions()...)
	if err == nil {
		err = stream.SendMsg(request)
	}
	for ; err == nil && responses > 0; responses-- {
		err = stream.RecvMsg(&opaque{})
	}
	if err == io.EOF {
		return nil
	}
	return err
}

// opaque is sent as an empty message, and drops whatever it receives.
type opaque struct{}

func (*opaque) Reset()                   {}
func (*opaque) String() string           { return "" }
func (*opaque) ProtoMessage()            {}
func (*opaque) Marshal() ([]byte, error) { return nil, nil }
func (*opaque) Unmarshal([]byte) error   { return nil }
