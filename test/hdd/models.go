package hdd

import (
	"cmp"
	"slices"
	"time"
)

// Model is a kind of simulated disk.
type Model string

const (
	// Plain is a hard disk.
	Plain Model = "plain"
	// Cached is the same disk behind a protected write-back cache: writes and flushes return at once, but reads seek.
	Cached Model = "cached"
	// Cloud is a network volume. It has no seeks, but a round trip, and limits on bytes and operations.
	Cloud Model = "cloud"
)

const (
	cloudRoundTrip     = time.Millisecond
	cloudByteTime      = time.Second / 125_000_000
	cloudOperationTime = time.Second / 3000
)

// stepInOrder is step for a Cloud disk.
func (h *head) stepInOrder() (*request, time.Duration) {
	r := h.queue[0]
	h.queue = h.queue[1:]
	h.transfer(r)
	took := max(time.Duration(r.size)*cloudByteTime, cloudOperationTime)
	h.counts.Head += took
	return r, took
}

const (
	writeBackBytes     = 64 << 20
	writeBackKeptBytes = writeBackBytes / 4 // stay in the cache, where later writes may join them
	destageBytes       = 4 << 20
	destagesAtOnce     = 4
)

type extent struct{ from, to int64 }

// writeBack is the ranges in the cache of a Cached disk.
type writeBack struct {
	extents []extent // sorted; none touches another
	bytes   int64
	swept   int64 // the end of the last range that was taken
}

func (w *writeBack) add(e extent) {
	first, _ := slices.BinarySearchFunc(w.extents, e.from, func(x extent, at int64) int { return cmp.Compare(x.to, at) })
	last := first
	for ; last < len(w.extents) && w.extents[last].from <= e.to; last++ {
		x := w.extents[last]
		e = extent{min(e.from, x.from), max(e.to, x.to)}
		w.bytes -= x.to - x.from
	}
	w.extents = slices.Replace(w.extents, first, last, e)
	w.bytes += e.to - e.from
}

// take removes the next range of a sweep across the disk.
func (w *writeBack) take() extent {
	i := max(0, slices.IndexFunc(w.extents, func(x extent) bool { return x.from >= w.swept }))
	rest := &w.extents[i]
	taken := extent{rest.from, min(rest.to, rest.from+destageBytes)}
	rest.from = taken.to
	if rest.from == rest.to {
		w.extents = slices.Delete(w.extents, i, i+1)
	}
	w.bytes -= taken.to - taken.from
	w.swept = taken.to
	return taken
}

// destage queues some writes for the head, once it has served the previous ones.
func (w *writeBack) destage(h *head) {
	if slices.ContainsFunc(h.queue, func(r *request) bool { return r.op == write }) {
		return
	}
	for i := 0; i < destagesAtOnce && w.bytes > writeBackKeptBytes; i++ {
		e := w.take()
		h.queue = append(h.queue, newRequest(write, e.from, e.to-e.from))
	}
}
