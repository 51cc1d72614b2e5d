package load

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/gogo/protobuf/jsonpb"
	"github.com/gogo/protobuf/proto"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

// httpClient uses the JSON gateway or the v2 API over HTTP/1.1. It makes one call at a time.
type httpClient struct {
	transport        *http.Transport
	url, user, token string
	chunked          bool
}

// connect opens the connection before the load starts.
func (h *httpClient) connect() error {
	if h.user != "" {
		return h.login(context.Background())
	}
	return h.send(context.Background(), http.MethodGet, "/version", nil, nil)
}

func (h *httpClient) login(ctx context.Context) error {
	var response pb.AuthenticateResponse
	h.token = ""
	err := h.post(ctx, authenticate.route, &pb.AuthenticateRequest{Name: h.user, Password: Password}, &response)
	h.token = response.Token
	return err
}

// invoke calls the gateway. It logs in again if the token has not survived a restart.
func (h *httpClient) invoke(ctx context.Context, route string, request, response proto.Message) error {
	if h.user == "" || h.token != "" {
		err := h.post(ctx, route, request, response)
		if err == nil || !strings.Contains(err.Error(), "invalid auth token") {
			return err
		}
	}
	if err := h.login(ctx); err != nil {
		return err
	}
	return h.post(ctx, route, request, response)
}

func (h *httpClient) post(ctx context.Context, route string, request, response proto.Message) error {
	body, err := encode(request)
	if err != nil {
		return err
	}
	return h.send(ctx, http.MethodPost, "/v3/"+route, body, response)
}

func encode(request proto.Message) ([]byte, error) {
	// The general encoder is slower, which matters in a flood of large puts.
	if put, isPut := request.(*pb.PutRequest); isPut {
		return json.Marshal(put)
	}
	var body bytes.Buffer
	err := (&jsonpb.Marshaler{OrigName: true}).Marshal(&body, request)
	return body.Bytes(), err
}

func (h *httpClient) send(ctx context.Context, method, path string, body []byte, result proto.Message) error {
	request, err := http.NewRequestWithContext(ctx, method, h.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if h.chunked && len(body) > 0 {
		request.ContentLength = -1
	}
	if method == http.MethodPut {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	} else if h.token != "" && method == http.MethodPost {
		request.Header.Set("Authorization", h.token)
	}
	response, err := h.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 300))
		return fmt.Errorf("%s %s", response.Status, bytes.TrimSpace(text))
	}
	if result != nil {
		err = (&jsonpb.Unmarshaler{AllowUnknownFields: true}).Unmarshal(response.Body, result)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, response.Body)
	}
	return err
}
