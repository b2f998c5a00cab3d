// Package importmark reads and writes the mark by which an imported version names its source.
package importmark
