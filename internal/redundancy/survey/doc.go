// Package survey asks the targets what they hold, to tell how many failures each bucket survives now (package tolerance)
// and whether a node may be stopped. It keeps the last result for a few seconds, in memory.
package survey
