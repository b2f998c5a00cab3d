// Package inspect is the job that reads and verifies stored data and repairs it from other copies.
package inspect
