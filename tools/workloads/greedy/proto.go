// This file encodes and decodes the few protobuf messages that the benchmark needs.

package greedy

import (
	"crypto/rand"
	"encoding/binary"
)

type msg []byte

func (m msg) num(f int, v int64) msg {
	return binary.AppendUvarint(binary.AppendUvarint(m, uint64(f<<3)), uint64(v))
}

func (m msg) sub(f int, v []byte) msg {
	return append(binary.AppendUvarint(binary.AppendUvarint(m, uint64(f<<3|2)), uint64(len(v))), v...)
}

func (m msg) str(f int, v string) msg { return m.sub(f, []byte(v)) }

// each visits the fields of a message, which may be cut off.
func each(b []byte, visit func(f int, n int64, s []byte)) {
	for len(b) > 0 {
		tag, i := binary.Uvarint(b)
		if i <= 0 {
			return
		}
		v, j := binary.Uvarint(b[i:])
		if j <= 0 {
			return
		}
		b = b[i+j:]
		if tag&7 == 0 {
			visit(int(tag>>3), int64(v), nil)
		} else if tag&7 == 2 && v <= uint64(len(b)) {
			visit(int(tag>>3), 0, b[:v])
			b = b[v:]
		} else {
			return
		}
	}
}

func numOf(b []byte, field int) (r int64) {
	each(b, func(f int, n int64, _ []byte) {
		if f == field {
			r = n
		}
	})
	return
}

func subOf(b []byte, field int) (r []byte) {
	each(b, func(f int, _ int64, s []byte) {
		if f == field {
			r = s
		}
	})
	return
}

func prefix(p string) msg { return msg{}.str(1, p).str(2, p[:len(p)-1]+string(p[len(p)-1]+1)) }

func put(k string, v []byte) msg { return msg{}.str(1, k).sub(2, v) }

func (m msg) thenRange(r msg) msg { return m.sub(2, msg{}.sub(1, r)) }

func (m msg) thenPut(p msg) msg { return m.sub(2, msg{}.sub(2, p)) }

func random(n int) []byte { b := make([]byte, n); rand.Read(b); return b }
