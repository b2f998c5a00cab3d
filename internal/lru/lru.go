package lru

import (
	"container/list"
	"sync"
)

// Cache evicts the least recently used values. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	bytesMax int64

	mu    sync.Mutex
	bytes int64
	byKey map[K]*list.Element
	order list.List // of *entry, most recent first
}

type entry[K comparable, V any] struct {
	key   K
	value V
	bytes int64
}

// New returns an empty cache.
func New[K comparable, V any](bytesMax int64) *Cache[K, V] {
	return &Cache[K, V]{bytesMax: bytesMax, byKey: map[K]*list.Element{}}
}

// Get returns the value of a key, which all callers share.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.byKey[key]
	if !ok {
		return value, false
	}
	c.order.MoveToFront(e)
	return e.Value.(*entry[K, V]).value, true
}

// Add stores a value, unless the key has one or the value is larger than the cache.
func (c *Cache[K, V]) Add(key K, value V, bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byKey[key] != nil || bytes > c.bytesMax {
		return
	}
	c.byKey[key] = c.order.PushFront(&entry[K, V]{key, value, bytes})
	for c.bytes += bytes; c.bytes > c.bytesMax; {
		oldest := c.order.Remove(c.order.Back()).(*entry[K, V])
		delete(c.byKey, oldest.key)
		c.bytes -= oldest.bytes
	}
}
