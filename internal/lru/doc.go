// Package lru keeps recently used values within a bound in bytes. Each cache has one lock and no goroutine.
package lru
