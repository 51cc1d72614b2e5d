package verdict

import (
	"fmt"
	"strings"

	"../plan"
)

// Watch is what one watcher has seen.
type Watch struct {
	Since      int64  `json:",omitempty"` // It must see every event after this revision.
	Deletions  int    `json:",omitempty"` // The deletions of bulk keys.
	Complete   bool   `json:",omitempty"` // It has seen the deletion of the hot key, which ends every run.
	HotVersion int64  `json:",omitempty"` // The last version of the hot key that it saw before that deletion.
	Flaw       string `json:",omitempty"` // The first event that was missing, repeated or out of order.
	Ended      string `json:",omitempty"` // The error that ended it.
}

// WatchChecker finds missing and repeated events, because each put raises the version of its key by exactly one.
type WatchChecker struct {
	Watch
	revision int64
	versions map[string]int64
}

// NewWatchChecker returns a checker that has seen no event.
func NewWatchChecker() *WatchChecker { return &WatchChecker{versions: map[string]int64{}} }

// See checks the next event. A deletion has version 0.
func (c *WatchChecker) See(key string, revision, version int64) {
	// If etcd's client resumes a watch that has had no event, it starts one revision too early.
	if revision <= c.Since {
		return
	}
	if revision < c.revision {
		c.flaw("revision %d arrived after revision %d", revision, c.revision)
	}
	c.revision = revision

	// Bulk keys are written once, and are too many to remember in each watcher.
	if strings.HasPrefix(key, plan.BulkPrefix) {
		if version == 0 {
			c.Deletions++
		}
		return
	}
	if previous, known := c.versions[key]; known && version != 0 && version != previous+1 {
		c.flaw("version %d of %s arrived after version %d", version, key, previous)
	}
	if key == plan.HotKey && version == 0 && !c.Complete {
		c.Complete, c.HotVersion = true, c.versions[key]
	}
	c.versions[key] = version
}

// Expect tells the checker the version that a key had when the watch began, so that it also checks the first event.
func (c *WatchChecker) Expect(key string, version int64) { c.versions[key] = version }

func (c *WatchChecker) flaw(format string, arguments ...any) {
	if c.Flaw == "" {
		c.Flaw = fmt.Sprintf(format, arguments...)
	}
}
