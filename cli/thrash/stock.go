package thrash

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
)

const (
	stockClients = 4
	refusalsMax  = 40 // in a row, after which the cluster counts as full
)

// stock is the objects of a space cycle. Each key is written once, so that the model is a list.
type stock struct {
	*run
	random  *rand.Rand
	written uint32
	held    []Value
}

func (s *stock) bytes() (n int64) {
	for _, v := range s.held {
		n += v.Size
	}
	return n
}

// send repeats a request while it gets no answer or a 503, as SDKs do.
func (s *stock) send(ctx context.Context, kind string, k *call) (*reply, error) {
	ctx, cancel := context.WithTimeout(ctx, diskMax)
	defer cancel()
	for attempt := 1; ; attempt++ {
		r, err := s.client.do(ctx, rand.IntN(s.Nodes), k)
		if err == nil && r.status != http.StatusServiceUnavailable {
			s.ledger.request(kind, attempt, false)
			return r, nil
		}
		if s.ledger.failure(kind + " " + class(r, err)); flow.Sleep(ctx, askEvery) != nil {
			s.ledger.request(kind, attempt, true)
			return nil, fmt.Errorf("%s %s: %s%s", k.method, k.path, class(r, err), reason(r, err))
		}
	}
}

func (s *stock) about(method string, v *Value) *call {
	return &call{method: method, path: "/" + s.bucket + "/" + v.Key}
}

// batch returns new values: half of them small, and the others up to a 256th of a disk.
func (s *stock) batch() []Value {
	values := make([]Value, refusalsMax)
	for i := range values {
		most := min(s.DiskSize/256, SizeMax)
		if i%2 == 0 {
			most = 64 << 10
		}
		s.written++
		values[i] = Value{Run: s.number, ID: ID{1, s.written}, Key: fmt.Sprintf("k%08d", s.written), Size: SizeMin + s.random.Int64N(most-SizeMin)}
	}
	return values
}

// fill writes until the cluster refuses nearly all the bytes of a batch.
func (s *stock) fill(ctx context.Context) error {
	for {
		var mu sync.Mutex
		var stored, refused int64
		err := flow.Each(ctx, stockClients, s.batch(), func(ctx context.Context, v Value) error {
			k := s.about(http.MethodPut, &v)
			k.body = v.Bytes()
			r, err := s.send(ctx, "put", k)
			if err == nil && r.status == http.StatusInsufficientStorage {
				err = s.wantAbsent(ctx, &v)
			} else if err == nil && r.status != http.StatusOK {
				err = fmt.Errorf("PUT %s: %s%s", v.Key, class(r, nil), reason(r, nil))
			}
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			if r.status == http.StatusOK {
				s.held, stored = append(s.held, v), stored+v.Size
			} else {
				refused += v.Size
			}
			return nil
		})
		if err != nil || 20*stored < refused {
			return err
		}
	}
}

// wantAbsent checks that a request that was refused, or a delete, has left nothing.
func (s *stock) wantAbsent(ctx context.Context, v *Value) error {
	r, err := s.send(ctx, "head", s.about(http.MethodHead, v))
	if err == nil && r.status != http.StatusNotFound {
		return fmt.Errorf("HEAD %s, which was refused or deleted: status %d", v.Key, r.status)
	}
	return err
}

// keep deletes random objects until at most so many bytes are left.
func (s *stock) keep(ctx context.Context, bytes int64) error {
	s.random.Shuffle(len(s.held), func(i, j int) { s.held[i], s.held[j] = s.held[j], s.held[i] })
	kept := 0
	for ; kept < len(s.held) && s.held[kept].Size <= bytes; kept++ {
		bytes -= s.held[kept].Size
	}
	gone := s.held[kept:]
	s.held = slices.Clip(s.held[:kept])
	return flow.Each(ctx, stockClients, gone, func(ctx context.Context, v Value) error {
		r, err := s.send(ctx, "delete", s.about(http.MethodDelete, &v))
		if err == nil && r.status != http.StatusNoContent {
			err = fmt.Errorf("DELETE %s: %s%s", v.Key, class(r, nil), reason(r, nil))
		}
		return err
	})
}

// verify reads every object, and compares the listing with the model.
func (s *stock) verify(ctx context.Context) error {
	began := time.Now()
	err := flow.Each(ctx, stockClients, s.held, func(ctx context.Context, v Value) error {
		r, err := s.send(ctx, "get", s.about(http.MethodGet, &v))
		switch {
		case err != nil:
			return err
		case r.status != http.StatusOK:
			s.ledger.violation(&Violation{Kind: Lost, Key: v.Key, Message: fmt.Sprintf("GET %s: %s%s", v.Key, class(r, nil), reason(r, nil))})
		case int64(len(r.body)) != v.Size || v.Check(r.body, 0) != nil:
			s.ledger.violation(&Violation{Kind: WrongBytes, Key: v.Key, Message: fmt.Sprintf("GET %s: %d of %d bytes: %v", v.Key, len(r.body), v.Size, v.Check(r.body, 0))})
		}
		return nil
	})
	if err != nil {
		return err
	}
	unlisted := map[string]bool{}
	for _, v := range s.held {
		unlisted[v.Key] = true
	}
	for after, last := "", false; !last; {
		r, err := s.send(ctx, "list", &call{method: http.MethodGet, path: "/" + s.bucket, query: "list-type=2&start-after=" + after})
		if err != nil {
			return err
		}
		var p Page
		if _, err := p.read(r.body); err != nil || r.status != http.StatusOK {
			return errors.Join(fmt.Errorf("list: %s%s", class(r, nil), reason(r, nil)), err)
		}
		for _, e := range p.Entries {
			if after = e.Name; !unlisted[e.Name] {
				s.ledger.violation(&Violation{Kind: Extra, Key: e.Name, Message: "the listing shows " + e.Name + ", which was refused or deleted"})
			}
			delete(unlisted, e.Name)
		}
		last = p.Last
	}
	for _, key := range sortedKeys(unlisted) {
		s.ledger.violation(&Violation{Kind: Missing, Key: key, Message: "the listing lacks " + key})
	}
	s.ledger.event("%d objects are read and listed in %v", len(s.held), round(time.Since(began)))
	return nil
}
