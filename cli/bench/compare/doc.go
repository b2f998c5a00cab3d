// Package compare measures ais beside other S3 servers on one machine, with the load generator of package bench.
//
//	round ─► disk probe ─► for each system: start ─► each row ─► stop ─► Result ─► Markdown tables, SVG chart
//
// One system runs at a time, in a directory of its own that is removed afterwards. The order of the systems rotates
// from round to round, and every figure is the median over the rounds. All servers listen on loopback only, and get
// an environment without credentials, proxies, telemetry or update checks. docs/internals/compare.md describes how
// each is set up and whom that favors.
package compare
