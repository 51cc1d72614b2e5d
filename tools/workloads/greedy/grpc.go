// This file is a minimal gRPC client. A library would keep each 300 MB response in memory, while this client drops
// the bytes as they arrive.

package greedy

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"golang.org/x/net/http2/hpack"
	"math"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"../cluster"
)

const recvWindow = 16 << 20 // what grpc-go grows to

type target struct {
	addr, certs, token string
	readRate           int      // bytes per second; 0 is as fast as possible
	from               net.Addr // the client's own address; nil lets the system choose
}
type conn struct {
	target
	nc                     net.Conn
	mu                     sync.Mutex
	room, work             *sync.Cond
	out                    []byte
	head                   bytes.Buffer
	enc                    *hpack.Encoder
	streams                map[uint32]*stream
	next                   uint32
	window, initial, taken int
	err                    error
}
type stream struct {
	c                       *conn
	id                      uint32
	window, taken, left, at int
	ended                   bool
	pre                     [5]byte
	kept                    []byte
	onMsg                   func([]byte) // gets at most the first 64 KiB of a message
	done                    chan error
}

var received atomic.Int64
var tlsOnce sync.Once
var tlsConfig *tls.Config

func dial(t target) (*conn, error) {
	nc, err := (&net.Dialer{Timeout: 10 * time.Second, LocalAddr: t.from}).Dial("tcp", t.addr)
	if err != nil {
		return nil, errors.New("cannot connect")
	}
	if t.certs != "" {
		tlsOnce.Do(func() {
			var err error
			if tlsConfig, err = cluster.ClientTLS(t.certs); err != nil {
				fail(err)
			}
			tlsConfig.ServerName, tlsConfig.NextProtos = "127.0.0.1", []string{"h2"}
			tlsConfig.CurvePreferences = []tls.CurveID{tls.X25519}
		})
		tc := tls.Client(nc, tlsConfig)
		tc.SetDeadline(time.Now().Add(10 * time.Second))
		if tc.Handshake() != nil {
			nc.Close()
			return nil, errors.New("handshake failed")
		}
		tc.SetDeadline(time.Time{})
		nc = tc
	}
	c := &conn{target: t, nc: nc, streams: map[uint32]*stream{}, next: 1, window: 65535, initial: 65535}
	c.room, c.work, c.enc = sync.NewCond(&c.mu), sync.NewCond(&c.mu), hpack.NewEncoder(&c.head)
	c.out = []byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
	c.frame(4, 0, 0, append([]byte{0, 4}, u32(recvWindow)...))
	c.frame(8, 0, 0, u32(recvWindow-65535))
	go c.write()
	go func() { c.read(); c.close() }()
	return c, nil
}

func u32(v int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(v)) }

func (c *conn) frame(kind, flags byte, id uint32, parts ...[]byte) {
	n := 0
	for _, p := range parts {
		n += len(p)
	}
	c.out = binary.BigEndian.AppendUint32(append(c.out, byte(n>>16), byte(n>>8), byte(n), kind, flags), id)
	for _, p := range parts {
		c.out = append(c.out, p...)
	}
	c.work.Signal()
}

func (c *conn) close() {
	c.nc.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.err = errors.New("connection lost")
	for _, s := range c.streams {
		s.end(c.err)
	}
	c.work.Signal()
	c.room.Broadcast()
}

func (s *stream) end(err error) {
	if !s.ended {
		s.ended = true
		delete(s.c.streams, s.id)
		s.done <- err
	}
}

func (c *conn) write() {
	var b []byte
	for {
		c.mu.Lock()
		for len(c.out) == 0 && c.err == nil {
			c.work.Wait()
		}
		b, c.out = c.out, b[:0]
		lost := c.err != nil
		c.room.Broadcast()
		c.mu.Unlock()
		if lost {
			return
		}
		if _, err := c.nc.Write(b); err != nil {
			c.close()
		}
	}
}

func (c *conn) read() {
	r, dec := bufio.NewReaderSize(c.nc, 64<<10), hpack.NewDecoder(4096, nil)
	var block []byte
	var last bool
	began, total := time.Now(), 0
	for {
		h, err := r.Peek(9)
		if err != nil {
			return
		}
		n, kind, flags, id := int(h[0])<<16|int(h[1])<<8|int(h[2]), h[3], h[4], binary.BigEndian.Uint32(h[5:])&math.MaxInt32
		p, err := r.Peek(9 + n)
		if err != nil {
			return
		}
		p = p[9:]
		c.mu.Lock()
		s := c.streams[id]
		switch kind {
		case 0:
			received.Add(int64(n))
			if c.taken += n; c.taken > recvWindow/4 {
				c.frame(8, 0, 0, u32(c.taken))
				c.taken = 0
			}
			if s != nil {
				if s.taken += n; s.taken > recvWindow/4 {
					c.frame(8, 0, id, u32(s.taken))
					s.taken = 0
				}
			}
		case 1, 9:
			if kind == 1 {
				block, last = block[:0], flags&1 != 0
			}
			if block = append(block, p...); flags&4 != 0 {
				fields, _ := dec.DecodeFull(block)
				code, text := "?", ""
				for _, f := range fields {
					if f.Name == "grpc-status" {
						code = f.Value
					} else if f.Name == "grpc-message" {
						text = strings.TrimPrefix(f.Value, "etcdserver: ")
					}
				}
				if s != nil && last && code == "0" {
					s.end(nil)
				} else if s != nil && last {
					s.end(fmt.Errorf("code %s %.60s", code, text))
				}
			}
		case 3:
			if s != nil {
				s.end(fmt.Errorf("stream reset %d", binary.BigEndian.Uint32(p)))
			}
		case 4:
			for q := p; len(q) >= 6; q = q[6:] {
				if v := int(binary.BigEndian.Uint32(q[2:])); q[1] == 4 {
					for _, o := range c.streams {
						o.window += v - c.initial
					}
					c.initial = v
				}
			}
			if flags&1 == 0 {
				c.frame(4, 1, 0)
			}
		case 6:
			if flags&1 == 0 {
				c.frame(6, 1, 0, p)
			}
		case 8:
			if v := int(binary.BigEndian.Uint32(p)); id == 0 {
				c.window += v
			} else if s != nil {
				s.window += v
			}
			c.room.Broadcast()
		}
		c.mu.Unlock()
		if kind == 0 && s != nil {
			s.data(p)
		}
		r.Discard(9 + n)
		if total += 9 + n; c.readRate > 0 {
			time.Sleep(time.Until(began.Add(time.Duration(float64(total) / float64(c.readRate) * 1e9))))
		}
	}
}

func (s *stream) data(p []byte) {
	for len(p) > 0 {
		if s.at < 5 {
			n := copy(s.pre[s.at:], p)
			if s.at, p = s.at+n, p[n:]; s.at < 5 {
				return
			}
			s.left, s.kept = int(binary.BigEndian.Uint32(s.pre[1:])), s.kept[:0]
		}
		n := least(s.left, len(p))
		s.kept = append(s.kept, p[:least(n, 64<<10-len(s.kept))]...)
		if s.left, p = s.left-n, p[n:]; s.left == 0 {
			s.at = 0
			s.onMsg(s.kept)
		}
	}
}

func least(a int, more ...int) int {
	for _, b := range more {
		if b < a {
			a = b
		}
	}
	return a
}

func (c *conn) open(method string, onMsg func([]byte)) *stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &stream{c: c, id: c.next, window: c.initial, onMsg: onMsg, done: make(chan error, 1)}
	if c.err != nil {
		s.end(c.err)
		return s
	}
	c.next += 2
	c.streams[s.id] = s
	c.head.Reset()
	scheme := "http"
	if c.certs != "" {
		scheme = "https"
	}
	for _, f := range [][2]string{{":method", "POST"}, {":scheme", scheme}, {":path", "/etcdserverpb." + method}, {":authority", c.addr},
		{"content-type", "application/grpc"}, {"te", "trailers"}, {"token", c.token}} {
		if f[1] != "" {
			c.enc.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]})
		}
	}
	c.frame(1, 4, s.id, c.head.Bytes())
	return s
}

func (s *stream) send(m []byte, last bool) {
	c, pre := s.c, append([]byte{0}, u32(len(m))...)
	c.mu.Lock()
	defer c.mu.Unlock()
	for !s.ended && len(pre)+len(m) > 0 {
		n := least(len(pre)+len(m), 16384, c.window, s.window)
		if n <= 0 || len(c.out) > 1<<20 {
			c.room.Wait()
			continue
		}
		k, flags := least(n, len(pre)), byte(0)
		if last && n == len(pre)+len(m) {
			flags = 1
		}
		c.frame(0, flags, s.id, pre[:k], m[:n-k])
		pre, m, c.window, s.window = pre[k:], m[n-k:], c.window-n, s.window-n
	}
}

func (c *conn) call(method string, m []byte) (answer []byte, err error) {
	got := make(chan []byte, 1)
	s := c.open(method, func(b []byte) { got <- b })
	s.send(m, true)
	if err = <-s.done; err == nil && len(got) > 0 {
		answer = <-got
	}
	return
}

// once makes one call on a connection of its own.
func once(t target, wait time.Duration, method string, m []byte) ([]byte, error) {
	c, err := dial(t)
	if err != nil {
		return nil, err
	}
	defer c.close()
	defer time.AfterFunc(wait, c.close).Stop()
	return c.call(method, m)
}
