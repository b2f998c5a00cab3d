// Package disktest injects faults into any filesystem, for tests. A disk.Mem has the same hook built in.
package disktest
