// Package required finds the parts that a configuration lacks.
package required
