// Package survey asks the targets what they hold, and has package tolerance assess the answers. It keeps the last
// result for a few seconds, in memory.
//
// Run follows a repair on the voters, to measure its rate. An idle cluster is surveyed only on request.
package survey
