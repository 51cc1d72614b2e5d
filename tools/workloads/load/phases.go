package load

import "time"

// phases tells the clients how far the run has come. Each channel is closed when its phase begins.
type phases struct {
	started, resumed, stopped chan struct{}
	start                     time.Time // This is set before started is closed.
}

func newPhases() *phases {
	return &phases{started: make(chan struct{}), resumed: make(chan struct{}), stopped: make(chan struct{})}
}

func happened(phase <-chan struct{}) bool {
	select {
	case <-phase:
		return true
	default:
		return false
	}
}

// sleep waits for the duration, or until the channel is closed.
func sleep(duration time.Duration, interrupt <-chan struct{}) {
	if duration <= 0 {
		return
	}
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-interrupt:
	}
}
