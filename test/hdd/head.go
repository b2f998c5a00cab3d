package hdd

import (
	"slices"
	"time"
)

const (
	bytesPerMillisecond = 180_000
	seekTime            = 8 * time.Millisecond // includes rotation; real disks take about 12 alone and 6 with a deep queue
	halfTurn            = 4 * time.Millisecond // a short hop backwards, or a flush after writes

	nearBytes   = int64(seekTime/time.Millisecond) * bytesPerMillisecond // passing over fewer is faster than a seek
	runBytesMax = 8 << 20                                                // then the head leaves a stream for the oldest request
)

type operation int

const (
	read operation = iota
	write
	flush
)

type request struct {
	op        operation
	off, size int64
	arrived   time.Time
	done      chan struct{}
}

// justAfter reports whether the head reaches r from a position without a seek.
func (r *request) justAfter(position int64) bool {
	return r.op != flush && r.off >= position && r.off-position < nearBytes
}

// justBefore reports whether r starts a short hop behind a position.
func (r *request) justBefore(position int64) bool {
	return r.op != flush && r.off < position && position-r.off < nearBytes
}

// head is the model of a disk: it decides the order and the cost of requests. It has no clock and no lock.
type head struct {
	queue    []*request // oldest first
	position int64
	runBytes int64 // transferred since the head last turned to the oldest request
	dirty    bool  // written since the last flush
	counts   Counts
}

// step serves one request of the queue, which must not be empty.
func (h *head) step() (*request, time.Duration) {
	i := h.nearestAhead()
	if i < 0 || h.runBytes >= runBytesMax {
		i = h.startOfOldestRun()
		h.runBytes = 0
	}
	r := h.queue[i]
	h.queue = slices.Delete(h.queue, i, i+1)
	var took time.Duration
	if r.op == flush {
		took = h.flush()
	} else {
		took = h.reach(r)
		took += h.transfer(r)
	}
	h.counts.Head += took
	return r, took
}

// nearestAhead returns the index of the nearest request that needs no seek, or -1.
func (h *head) nearestAhead() int {
	nearest := -1
	for i, r := range h.queue {
		if r.justAfter(h.position) && (nearest < 0 || r.off < h.queue[nearest].off) {
			nearest = i
		}
	}
	return nearest
}

// startOfOldestRun returns the index of the first among the neighbors of the oldest request.
func (h *head) startOfOldestRun() int {
	start := 0
	for {
		earlier := slices.IndexFunc(h.queue, func(r *request) bool { return r.justBefore(h.queue[start].off) })
		if earlier < 0 {
			return start
		}
		start = earlier
	}
}

func (h *head) flush() time.Duration {
	if !h.dirty {
		return 0
	}
	h.dirty = false
	h.counts.Flushes++
	return halfTurn
}

func (h *head) reach(r *request) time.Duration {
	if r.justAfter(h.position) {
		return passOver(r.off - h.position)
	}
	h.counts.Seeks++
	if r.justBefore(h.position) {
		return halfTurn
	}
	return seekTime
}

func (h *head) transfer(r *request) time.Duration {
	h.position = r.off + r.size
	h.runBytes += r.size
	if r.op == write {
		h.dirty = true
		h.counts.WrittenBytes += r.size
	} else {
		h.counts.ReadBytes += r.size
	}
	return passOver(r.size)
}

func passOver(bytes int64) time.Duration {
	return time.Duration(bytes) * time.Millisecond / bytesPerMillisecond
}
