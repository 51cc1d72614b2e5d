package load

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"../plan"
)

const (
	chunkSize = 16 << 10

	// A client pauses in the middle of its first large message: after these bytes and half of the value that it
	// writes. If it has no large message, it pauses after this time.
	pauseAfterBytes = 32 << 10
	pauseAfterTime  = time.Second
)

// link is a connection that is narrow, delayed or paused between the start and the stop of the load.
type link struct {
	net.Conn
	group    plan.Group
	phases   *phases
	received *atomic.Int64
	moved    atomic.Int64
	closed   chan struct{}
	close    sync.Once
	arrivals chan arrival
	unread   []byte
}

type arrival struct {
	data []byte
	due  time.Time
}

func dialLink(ctx context.Context, address string, source net.IP, g *group) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: source}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	l := &link{Conn: conn, group: g.Group, phases: g.phases, received: &g.received, closed: make(chan struct{})}
	if g.Rate > 0 {
		// Large buffers in the kernel would hide a narrow link from the server.
		conn.(*net.TCPConn).SetReadBuffer(128 << 10)
	}
	if g.Delay > 0 {
		l.arrivals = make(chan arrival, 32)
		go l.receive()
	}
	return l, nil
}

func (l *link) Read(buffer []byte) (n int, err error) {
	if l.group.Rate > 0 && len(buffer) > chunkSize {
		buffer = buffer[:chunkSize]
	}
	if l.arrivals != nil {
		n, err = l.readDelayed(buffer)
	} else {
		n, err = l.Conn.Read(buffer)
	}
	l.hinder(n)
	l.received.Add(int64(n))
	return n, err
}

func (l *link) Write(data []byte) (written int, err error) {
	if l.group.IsUnhindered() {
		return l.Conn.Write(data)
	}
	for written < len(data) && err == nil {
		chunk := data[written:]
		if len(chunk) > chunkSize {
			chunk = chunk[:chunkSize]
		}
		var n int
		n, err = l.Conn.Write(chunk)
		written += n
		l.hinder(n)
	}
	return written, err
}

func (l *link) Close() error {
	l.close.Do(func() { close(l.closed) })
	return l.Conn.Close()
}

// hinder blocks for as long as the link's rate and the client's behavior require after a transfer.
func (l *link) hinder(bytes int) {
	if !happened(l.phases.started) {
		return
	}
	if l.group.Rate > 0 {
		sleep(time.Duration(bytes)*time.Second/time.Duration(l.group.Rate), l.phases.stopped)
	}
	moved := int(l.moved.Add(int64(bytes)))
	if moved < pauseAfterBytes+l.group.Size/2 && time.Since(l.phases.start) < pauseAfterTime {
		return
	}
	switch l.group.Behavior {
	case plan.Paused:
		select {
		case <-l.phases.resumed:
		case <-l.closed:
		}
	case plan.Gone:
		<-l.closed
	}
}

// receive reads ahead, so that a delay does not also limit the link to one chunk per round trip.
func (l *link) receive() {
	defer close(l.arrivals)
	buffer := make([]byte, 4*chunkSize)
	for {
		n, err := l.Conn.Read(buffer)
		if err != nil {
			return
		}
		select {
		case l.arrivals <- arrival{append([]byte(nil), buffer[:n]...), time.Now().Add(l.group.Delay)}:
		case <-l.closed:
			return
		}
	}
}

func (l *link) readDelayed(buffer []byte) (int, error) {
	if len(l.unread) == 0 {
		next, open := <-l.arrivals
		if !open {
			return 0, net.ErrClosed
		}
		if happened(l.phases.started) {
			sleep(time.Until(next.due), l.phases.stopped)
		}
		l.unread = next.data
	}
	n := copy(buffer, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}
