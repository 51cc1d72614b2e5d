package plan

import "reflect"

// A step simplifies a workload in place.
type step func(*Workload)

// Reduce returns a simpler workload for which fails is still true. Each call of fails takes a whole run, so Reduce
// tries large steps first, and splits a step only if the failure disappears.
func Reduce(w Workload, fails func(Workload) bool) Workload {
	r := reducer{w, fails}
	r.apply(removals(r.best))
	r.apply(simplifications(r.best))
	for _, group := range r.best.Groups {
		for r.try(changeGroup(group.Name, func(g *Group) { g.Clients = (g.Clients + 3) / 4 })) {
		}
	}
	return r.best
}

type reducer struct {
	best  Workload
	fails func(Workload) bool
}

func (r *reducer) after(steps ...step) Workload {
	w := r.best
	w.Groups, w.Events = append([]Group(nil), w.Groups...), append([]Event(nil), w.Events...)
	for _, step := range steps {
		step(&w)
	}
	return w
}

func (r *reducer) changes(steps ...step) bool {
	return !reflect.DeepEqual(r.after(steps...), r.after())
}

func (r *reducer) try(steps ...step) bool {
	if !r.changes(steps...) || !r.fails(r.after(steps...)) {
		return false
	}
	r.best = r.after(steps...)
	return true
}

// apply takes as many of the steps as it can.
func (r *reducer) apply(steps []step) {
	var useful []step
	for _, step := range steps {
		if r.changes(step) {
			useful = append(useful, step)
		}
	}
	if len(useful) > 0 {
		r.bisect(useful)
	}
}

// bisect takes steps of which at least one is expected to remove the failure.
func (r *reducer) bisect(steps []step) {
	if len(steps) == 1 {
		r.try(steps...)
		return
	}
	first, second := steps[:len(steps)/2], steps[len(steps)/2:]
	for _, half := range [][]step{second, first} {
		if !r.try(half...) && len(half) > 1 {
			r.bisect(half)
		}
	}
}

func without[T any](items []T, matches func(T) bool) (rest []T) {
	for _, item := range items {
		if !matches(item) {
			rest = append(rest, item)
		}
	}
	return rest
}

func removals(w Workload) (steps []step) {
	for _, group := range w.Groups {
		name := group.Name
		steps = append(steps, func(w *Workload) {
			w.Groups = without(w.Groups, func(g Group) bool { return g.Name == name })
		})
	}
	for _, event := range w.Events {
		removed := event
		steps = append(steps, func(w *Workload) {
			w.Events = without(w.Events, func(e Event) bool { return e == removed })
		})
	}
	return steps
}

func changeGroup(name string, change func(*Group)) step {
	return func(w *Workload) {
		for i := range w.Groups {
			if w.Groups[i].Name == name {
				change(&w.Groups[i])
			}
		}
	}
}

// simplifications lists the features that usually matter first, so that the others can be dropped together.
func simplifications(w Workload) (steps []step) {
	eachGroup := func(change func(*Group)) {
		for _, group := range w.Groups {
			steps = append(steps, changeGroup(group.Name, change))
		}
	}
	steps = append(steps, func(w *Workload) { w.Cluster.MemoryMiB = 0 })
	eachGroup(func(g *Group) { g.Size = 0 })
	eachGroup(func(g *Group) { g.Rate, g.Delay, g.Behavior = 0, 0, Steady })
	eachGroup(func(g *Group) { g.Protocol = GRPC })
	eachGroup(func(g *Group) { g.Gzip = false })
	eachGroup(func(g *Group) { g.PrevKV = false })
	eachGroup(func(g *Group) { g.Spread = false })
	return append(steps,
		func(w *Workload) { w.Data.Keys, w.Data.ValueSize = 0, 0 },
		func(w *Workload) { w.Data.HotSize = 0 },
		func(w *Workload) { w.Data.Compressible = false },
		func(w *Workload) { w.Data.Leased, w.Data.Leases, w.Data.V2Keys = false, 0, 0 },
		func(w *Workload) { w.Cluster.Path = Direct },
		func(w *Workload) { w.Cluster.QuotaMiB = 0 },
		func(w *Workload) { w.Cluster.Processors = 0 },
		func(w *Workload) { w.Cluster.Auth = false },
		func(w *Workload) {
			if !w.Has(LoseQuorum) {
				w.Cluster.Replicated, w.Cluster.Follower = false, false
			}
		})
}
