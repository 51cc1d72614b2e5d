package load

import (
	"context"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

// If a stream is reset in the middle of a message, Debian's gRPC 1.33 reports "unexpected EOF", whereas the version in
// current etcd clients reports the code of the reset. That code decides whether the client repeats a write or resumes a
// watch. These interceptors run inside those of etcd's client, and give it the error that a current version would.
func resetCodeOptions(hasUser bool) []grpc.DialOption {
	options := []grpc.DialOption{grpc.WithChainStreamInterceptor(revealResetCode)}
	// The client logs in again for each stream, so its unary calls cannot become streams.
	if !hasUser {
		options = append(options, grpc.WithChainUnaryInterceptor(invokeAsStream))
	}
	return options
}

func revealResetCode(ctx context.Context, description *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := open(ctx, description, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return resetAwareStream{stream}, nil
}

type resetAwareStream struct{ grpc.ClientStream }

func (s resetAwareStream) RecvMsg(message any) error {
	err := s.ClientStream.RecvMsg(message)
	if err != nil && status.Convert(err).Message() == io.ErrUnexpectedEOF.Error() {
		// A read at the start of a message returns the status of the stream.
		if cause := s.ClientStream.RecvMsg(message); cause != nil && cause != io.EOF {
			return cause
		}
	}
	return err
}

func invokeAsStream(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
	_ grpc.UnaryInvoker, options ...grpc.CallOption) error {
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{}, method, options...)
	if err == nil {
		err = stream.SendMsg(request)
	}
	if err != nil {
		return err
	}
	return stream.RecvMsg(response)
}
