package cached

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/cached/readcount"
)

// room is the limit of a modelBucket, and 80 % of a dataset.
const room, datasetKeys = 400, 500

// modelBucket has objects of one byte, and evicts as soon as it exceeds its limit. Two replicas take turns to serve it.
type modelBucket struct {
	copies map[string]bool
	tables [2]readcount.Table
	reads  int
	jobs   int
}

func (m *modelBucket) read(key string) (hit bool) {
	m.reads++
	m.tables[m.reads%2].Add(key, 0)
	if m.copies[key] {
		return true
	}
	m.copies[key] = true
	m.evict()
	return false
}

func (m *modelBucket) evict() {
	high, low := marks(&ais.Bucket{Properties: map[string]string{ais.PropertyBackendSize: strconv.Itoa(room)}})
	if int64(len(m.copies)) <= high {
		return
	}
	var all []reads
	for i := range m.tables {
		all = append(all, readsOf(&m.tables[i], func(ais.Slot) bool { return true }))
		m.tables[i].Fade(readsFade)
	}
	m.jobs++
	order := ranking{"job-" + strconv.Itoa(m.jobs), hotAmong(all, int64(len(m.copies)))}
	var samples []sample
	for key := range m.copies {
		samples = append(samples, sample{order.of(key), 1})
	}
	until := excess(samples, high, low)
	maps.DeleteFunc(m.copies, func(key string, _ bool) bool { return order.of(key) <= until })
}

func numbered(prefix string, count int) (keys []string) {
	for i := range count {
		keys = append(keys, prefix+strconv.Itoa(i))
	}
	return keys
}

func TestHalfOfAnEpochHits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		shuffled bool
		ranges   int // reads of each object in a row; only the first counts
		hot      int // further objects, one of which is read after every third object
	}{
		"ordered":           {ranges: 1},
		"shuffled":          {ranges: 1, shuffled: true},
		"ordered ranges":    {ranges: 16},
		"shuffled ranges":   {ranges: 16, shuffled: true},
		"ordered, hot set":  {ranges: 1, hot: 10},
		"shuffled, hot set": {ranges: 1, hot: 10, shuffled: true},
	} {
		m := &modelBucket{copies: map[string]bool{}}
		dataset := numbered("shard-", datasetKeys)
		hot := numbered("hot-", c.hot)
		random := rand.New(rand.NewPCG(1, 2))
		var hits []int
		hotMisses := 0
		for range 10 {
			if c.shuffled {
				random.Shuffle(len(dataset), func(i, j int) { dataset[i], dataset[j] = dataset[j], dataset[i] })
			}
			count := 0
			for i, key := range dataset {
				if m.read(key) {
					count++
				}
				for range c.ranges - 1 {
					m.read(key)
				}
				if c.hot > 0 && i%3 == 0 && !m.read(hot[i/3%c.hot]) {
					hotMisses++
				}
			}
			hits = append(hits, count)
		}
		t.Logf("%s: hits of %d: %v", name, datasetKeys, hits)
		if got := slices.Min(hits[1:]); got < datasetKeys/2 {
			t.Errorf("%s: got %d hits in an epoch, want at least %d", name, got, datasetKeys/2)
		}
		if hotMisses != c.hot {
			t.Errorf("%s: got %d misses of the hot set, want only the first %d", name, hotMisses, c.hot)
		}
	}
}

func TestANewDatasetDisplacesAHotOne(t *testing.T) {
	t.Parallel()
	m := &modelBucket{copies: map[string]bool{}}
	for i, key := range numbered("old-", room) {
		for range 1 + 99*(i%4/3) { // a quarter is hot
			m.read(key)
		}
	}
	dataset := numbered("new-", room/2)
	var hits []int
	for range 8 {
		count := 0
		for _, key := range dataset {
			if m.read(key) {
				count++
			}
		}
		hits = append(hits, count)
	}
	t.Logf("hits of %d: %v", len(dataset), hits)
	if got := hits[len(hits)-1]; got < len(dataset)*9/10 {
		t.Errorf("got %d hits in the last epoch, want at least %d", got, len(dataset)*9/10)
	}
}
