package admin

import (
	"net/http"
	"net/http/pprof"
	"runtime"
	"sync"
	"time"
)

// waitProfile is a profile of waits. Recording them costs time, so the runtime does it only while a request lasts.
type waitProfile struct {
	serve   http.Handler
	setRate func(int) // 0 ends the recording
	rate    int

	mu       sync.Mutex
	requests int
}

const (
	mutexRate      = 10                         // one in so many contentions is recorded
	blockRate      = int(10 * time.Microsecond) // one sample for so much waiting
	defaultSeconds = "30"                       // as for the CPU profile
)

func newMutexProfile() *waitProfile {
	setRate := func(rate int) { runtime.SetMutexProfileFraction(rate) }
	return &waitProfile{serve: pprof.Handler("mutex"), setRate: setRate, rate: mutexRate}
}

func newBlockProfile() *waitProfile {
	return &waitProfile{serve: pprof.Handler("block"), setRate: runtime.SetBlockProfileRate, rate: blockRate}
}

// ServeHTTP answers with the waits of the next seconds.
func (p *waitProfile) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	if !query.Has("seconds") {
		query.Set("seconds", defaultSeconds)
	}
	query.Del("debug") // the links of the index have it, but a period has no text form
	r = r.Clone(r.Context())
	r.URL.RawQuery = query.Encode()
	p.count(1)
	defer p.count(-1)
	p.serve.ServeHTTP(w, r)
}

func (p *waitProfile) count(requests int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests += requests
	if p.requests > 0 {
		p.setRate(p.rate)
	} else {
		p.setRate(0)
	}
}
