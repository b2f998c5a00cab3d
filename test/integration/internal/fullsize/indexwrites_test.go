package fullsize

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// indexWrites returns the bytes of the index tables that the nodes write during some work. It misses those that last
// less than 20 ms.
func (c *cluster) indexWrites(t testing.TB, work func()) (bytes int64) {
	old := map[string]int64{}
	c.noteIndexTables(old)
	if len(old) == 0 {
		t.Fatal("found no index table")
	}
	done := make(chan struct{})
	seen := make(chan map[string]int64, 1)
	go func() { seen <- c.watchIndexTables(done) }()
	func() {
		defer close(done)
		work()
	}()
	for table, size := range <-seen {
		bytes += size - old[table]
	}
	return bytes
}

func (c *cluster) watchIndexTables(done <-chan struct{}) map[string]int64 {
	sizes := map[string]int64{}
	for {
		c.noteIndexTables(sizes)
		select {
		case <-done:
			c.noteIndexTables(sizes)
			return sizes
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (c *cluster) noteIndexTables(sizes map[string]int64) {
	for _, n := range c.nodes {
		for table, size := range n.indexTables() {
			sizes[table] = size
		}
	}
}

// indexTables returns their sizes by path. A table can go at any moment.
func (n *node) indexTables() map[string]int64 {
	sizes := map[string]int64{}
	entries, _ := os.ReadDir(n.data("index"))
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && filepath.Ext(entry.Name()) == ".sst" {
			sizes[n.data("index", entry.Name())] = info.Size()
		}
	}
	return sizes
}
